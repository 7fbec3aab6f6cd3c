// The chosen step.

// `index` is the log index that a link has led to, or null.
const state = {chosen: 0, index: null, found: new Set(), order: []};
let pending = false;

// At most once a frame, however fast keys and wheels are.
function redraw() {
  if (pending) return;
  pending = true;
  requestAnimationFrame(() => {
    pending = false;
    draw(state.chosen, state.found);
  });
}

// Browsers refuse frequent changes of the address. Safari's limit can be as low
// as 100 in 30 seconds, which a held key or the player would exceed.
const ADDRESS_INTERVAL_MS = 400;
let addressTimer = null;

function updateAddress() {
  if (addressTimer !== null) return;
  const step = state.chosen;
  history.replaceState(null, '', `#${numberOf(step)}`);
  addressTimer = setTimeout(() => {
    addressTimer = null;
    if (state.chosen !== step) updateAddress();
  }, ADDRESS_INTERVAL_MS);
}

function choose(step, index = null) {
  state.index = index;
  state.chosen = Math.max(0, Math.min(last, step));
  const top = rowTop(state.chosen);
  const bottom = rowTop(state.chosen + 1);
  const spare = Math.max(0, layout.height - (bottom - top));
  const margin = Math.min(ROW * 3, layout.height / 3, spare / 2);
  if (top < scroll.scrollTop + margin) {
    scroll.scrollTop = top - margin;
  } else if (bottom > scroll.scrollTop + layout.height - margin) {
    scroll.scrollTop = bottom - layout.height + margin;
  }
  drawHeader(state.chosen);
  showPanel(state.chosen);
  showFound();
  showPlayer();
  redraw();
  updateAddress();
}

// The browser's Back returns from a link.
function follow(step, index) {
  if (step !== state.chosen) {
    history.replaceState(null, '', `#${numberOf(state.chosen)}`);
    history.pushState(null, '', `#${numberOf(step)}`);
  }
  choose(step, index);
  if (index !== null) panel.querySelector('.logs').scrollIntoView({block: 'nearest'});
}

// An address that ends in #12 opens at step 12; others where something fell.
function chooseFromAddress() {
  const named = location.hash.slice(1);
  const step = frames.steps.findIndex(other => other.number === named);
  choose(step >= 0 ? step :
         frames.violation && !frames.violation.stored ? frames.violation.step : 0);
}
