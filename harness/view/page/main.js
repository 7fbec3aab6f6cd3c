// The start.

function start() {
  showTitles();
  showFamilies();
  document.getElementById('explain').addEventListener('click', toggleLegend);
  measure();
  startPlayer();
  startSwipes(document.querySelector('main'));
  document.addEventListener('keydown', onKey);
  search.addEventListener('input', () => find(search.value));
  scroll.addEventListener('scroll', redraw);
  texts.addEventListener('click', event => {
    const row = event.target.closest('.row');
    if (row) choose(Number(row.dataset.step));
  });
  addEventListener('resize', () => {
    measure();
    choose(state.chosen, state.index);
  });
  addEventListener('hashchange', chooseFromAddress);
  chooseFromAddress();
}

start();
