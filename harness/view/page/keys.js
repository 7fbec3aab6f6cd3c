// Keys, when no field or button wants them.

// As many steps as are in sight.
function page() {
  const top = scroll.scrollTop;
  return Math.max(1, stepAt(top + layout.height) - stepAt(top) - 2);
}

const forth = () => choose(state.chosen + 1);
const back = () => choose(state.chosen - 1);

const KEYS = {
  ArrowDown: forth, ArrowRight: forth, j: forth,
  ArrowUp: back, ArrowLeft: back, k: back,
  PageDown: () => choose(state.chosen + page()),
  PageUp: () => choose(state.chosen - page()),
  Home: () => choose(0),
  End: () => choose(last),
  ' ': togglePlay,
  n: () => next(1),
  N: () => next(-1),
  Enter: () => next(1),
  v: () => { if (frames.violation) choose(frames.violation.step); },
  '?': toggleLegend,
  Escape: () => showLegend(false),
  '/': () => { search.focus(); search.select(); },
};

function onKey(event) {
  if (event.ctrlKey || event.metaKey || event.altKey) return;
  if (event.target === search) {
    onSearchKey(event);
    return;
  }
  if (event.target === speed) return;
  if (event.key === ' ' && event.target.closest('button, summary')) return;
  if (event.key === 'Enter' && event.target.closest('a, button, summary, input')) return;
  const act = KEYS[event.key];
  if (!act) return;
  event.preventDefault();
  act();
}
