// Where things stand in the drawing: a lane per node, time downwards.

const ROW = 34;
const drawing = document.getElementById('drawing');
const texts = document.getElementById('texts');
const scroll = document.getElementById('scroll');
const view = document.getElementById('view');

// In pixels: the first lane, the distance of lanes, where the story begins,
// and what is in sight.
const layout = {first: 88, lane: 120, told: 0, width: 0, height: 0};

const BADGES = 96;  // The room that they need beside a lane.

function measure() {
  layout.width = scroll.clientWidth;
  layout.height = scroll.clientHeight;
  layout.first = 88;
  // The story gets what the lanes leave, but they may be narrow for it.
  layout.lane = Math.max(26, Math.min(148, (layout.width - layout.first - 380) /
                                               frames.nodes));
  layout.told =
      laneX(frames.nodes) + (hasBadges() ? BADGES : layout.lane / 2 + 8);
  // A column of single words is no story. The panel has it too, so that the
  // lanes get all the room.
  const told = layout.width - layout.told >= 300;
  texts.classList.toggle('untold', !told);
  if (!told) widenLanes();
  measureRows(told ? layout.width - layout.told : 0);
  view.style.height = `${layout.height}px`;
  document.getElementById('spacer').style.height =
      `${rowTop(last + 1) + ROW}px`;
  drawing.setAttribute('viewBox', `0 0 ${layout.width} ${layout.height}`);
}

function widenLanes() {
  layout.first = 70;
  layout.told = layout.width;
  const gaps = Math.max(1, frames.nodes - 1);
  const room = layout.width - layout.first;
  layout.lane = Math.min(148, (room - BADGES) / gaps);
  if (!hasBadges()) layout.lane = Math.min(89, (room - 24) / gaps);
}

function laneX(id) {
  return layout.first + layout.lane * (id - 1);
}

// Narrow lanes have no room for them.
function hasBadges() {
  return layout.lane >= 90;
}

function rowY(step) {
  const above = step <= last ? heightOfInner(step) : 0;
  return rowTop(step) + (rowHeight(step) + above) / 2 - scroll.scrollTop;
}
