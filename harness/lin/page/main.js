// `called` and `returned` are ranks among all times; `returned` is null if the
// outcome is unknown. `place` is the position in the order of `part`, or null.
const history_ = JSON.parse(document.getElementById('history').textContent);
const allOps = history_.operations.map(
    ([id, key, lane, called, returned, calledText, returnedText, kind, outcome,
      words, place, part, bad]) => ({
      id, key, lane, called, returned, calledText, returnedText, kind, outcome,
      words, place, part, bad,
    }));
const lanes = history_.lanes;
const byId = (id) => document.getElementById(id);
const plural = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;
const canvas = byId('lanes');
const pen = canvas.getContext('2d');
const OUTCOMES = ['ok', 'failed', 'unknown'];
const KINDS = ['read', 'write', 'read and write'];
const TOP = 24;
const LABEL_LENGTH_MAX = 90;
let LEFT = 0;
let from = 0, to = 1, top_ = 0, chosen = -1;
let colours = {};

// What is shown: the operations of one key, or only its conflict.
let ops = [], layout = null, tracks = [];
// By operation, the latest end of all until it: what is left of a picture ends
// before it.
let ends = [];
const lowerBound = (count, isBefore) => {
  let low = 0, high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(middle)) low = middle + 1; else high = middle;
  }
  return low;
};

// By track, its row in the picture, or -1: only where something happens there
// is one.
let rows = [], rowCount = 0;
// Of the picture that was drawn last: its width, and the height of a row.
let wide = 1, each = 1;
const xOf = (place) => LEFT + (place - from) / (to - from) * (wide - LEFT);
const placeOf = (x) => from + (x - LEFT) / (wide - LEFT) * (to - from);
const yOf = (track) => TOP + rows[track] * each - top_;
// The span of the layout that is shown at its full size.
const fullSpan = () => Math.max(1, canvas.clientWidth - LEFT);

// What an operation looks like: its kind is its shape, an end that nobody knows
// is open.
function shape(pen, kind, open, x, y, width, height) {
  const slant = Math.min(kind === 2 ? 9 : height / 2, width / 2);
  pen.beginPath();
  if (open) {
    pen.moveTo(x + width, y);
    pen.lineTo(x + (kind === 0 ? slant : 0), y);
    if (kind === 0) pen.quadraticCurveTo(x, y, x, y + height / 2);
    if (kind === 0) pen.quadraticCurveTo(x, y + height, x + slant, y + height);
    if (kind === 2) pen.lineTo(x + slant, y + height / 2);
    if (kind !== 0) pen.lineTo(x, y + height);
    pen.lineTo(x + width, y + height);
  } else if (kind === 0) {
    pen.roundRect(x, y, width, height, slant);
  } else if (kind === 1) {
    pen.rect(x, y, width, height);
  } else {
    pen.moveTo(x, y);
    pen.lineTo(x + width - slant, y);
    pen.lineTo(x + width, y + height / 2);
    pen.lineTo(x + width - slant, y + height);
    pen.lineTo(x, y + height);
    pen.lineTo(x + slant, y + height / 2);
    pen.closePath();
  }
}

// Finds the rows, and says what may still take effect of what has none.
function findRows(first, last) {
  const busy = tracks.map(() => false);
  let before = 0;
  for (let i = first; i < last; ++i) {
    const op = ops[i];
    if (op.right >= from || (op.returned === null && (op.bad || op.point >= from))) {
      busy[op.track] = true;
    } else if (op.returned === null && op.point === null) {
      ++before;
    }
  }
  rowCount = 0;
  rows = busy.map((isBusy) => isBusy ? rowCount++ : -1);
  byId('before').textContent = before === 0 ? '' :
      `${plural(before, 'earlier operation')} with an unknown outcome ` +
          'may still take effect.';
}

// Where most operations are narrower than a line, those that would stand upon
// one another are drawn once: by lane, where the last one ended.
let edges = [];
let lastColour = '';

function drawNarrow(op, y, height) {
  const x = Math.round(xOf(op.left)), right = Math.round(xOf(op.right));
  if (right - x >= 3) return false;
  if (right <= edges[op.track]) return true;
  edges[op.track] = Math.max(right, x + 1);
  const colour = colours[OUTCOMES[op.outcome]];
  if (lastColour !== colour) pen.fillStyle = lastColour = colour;
  pen.fillRect(x, y, edges[op.track] - x, height);
  return true;
}

// Cuts a long label between two words, so that it fits the screen.
function fullLabel(words) {
  const fitting = Math.floor((fullSpan() - LABEL_PADDING) / characterWidth);
  const length = Math.min(LABEL_LENGTH_MAX, fitting);
  if (words.length <= length) return words;
  return words.slice(0, Math.max(0, words.lastIndexOf(' ', length - 2))) + ' …';
}

let characterWidth = 1;
const textWidth = (text) => /^[ -~]*$/.test(text) ?
    text.length * characterWidth : pen.measureText(text).width;

// Returns the longest label that fits in `width` pixels, or ''. Labels are not
// clipped, because "read 1" cut from "read 15" would show a wrong value.
function labelFor(words, width) {
  const short = words.replace(/^attempted (.*)/, '$1?')
                    .replace(/^compare-and-set from ([\w:.-]+|"\w*") to /,
                             'cas $1→')
                    .replace(/^(cas \S+), which failed/, '$1');
  const shortest = short.replace(/^read /, 'r ').replace(/^write /, 'w ');
  const verb = short.match(/^[\w-]*/)[0] + '…';
  return [fullLabel(words), short, shortest, verb].find(
      (label) => textWidth(label) <= width) ?? '';
}

// Returns the label that it drew.
function drawOne(i) {
  const op = ops[i];
  const y = yOf(op.track) + 8, height = each - 11;
  const open = op.returned === null;
  if (!open && !op.bad && i !== chosen && drawNarrow(op, y, height)) return '';
  lastColour = '';
  const x = Math.max(xOf(op.left), LEFT - 20);
  const width = Math.max(2, Math.min(xOf(op.right), wide + 20) - x);
  pen.fillStyle = op.bad ? colours.bad : colours[OUTCOMES[op.outcome]];
  shape(pen, width < 6 ? 1 : op.kind, open, x, y, width, height);
  pen.fill();
  if (i === chosen) {
    pen.strokeStyle = colours.chosen;
    pen.lineWidth = 3;
    pen.stroke();
  }
  if (width < 20) return '';
  const left = Math.max(x + 14, LEFT + 2);
  const label = labelFor(op.words, Math.min(x + width, wide) - 4 - left);
  pen.fillStyle = colours.label;
  pen.fillText(label, left, y + height / 2 + 1);
  return label;
}

// An operation with an unknown outcome may take effect until the end.
function drawTail(op) {
  const x = Math.max(xOf(op.right), LEFT);
  pen.fillStyle = op.bad ? colours.bad : colours.unknown;
  pen.globalAlpha = op.bad ? 0.9 : 0.45;
  pen.fillRect(x, yOf(op.track) + 1.5 + each / 2, wide - x, 2);
  pen.globalAlpha = 1;
}

// The points of the linearization that are in view, and their neighbours.
function visibleOrders() {
  if (to - from > 8 * fullSpan()) return [];
  return layout.orders.map((order) => {
    const first = lowerBound(order.length, (i) => order[i].point < from);
    const last = lowerBound(order.length, (i) => order[i].point <= to);
    return order.slice(Math.max(0, first - 1), last + 1)
        .filter((op) => rows[op.track] >= 0);
  });
}

// The line runs behind the bars, so that it hides no label.
function drawOrderLine(order) {
  pen.strokeStyle = colours.ink;
  pen.lineWidth = 1.5;
  pen.beginPath();
  for (const op of order) pen.lineTo(xOf(op.point), yOf(op.track) + 5);
  pen.stroke();
}

function drawOrderPoints(order) {
  pen.fillStyle = colours.ink;
  for (const op of order) {
    pen.beginPath();
    pen.arc(xOf(op.point), yOf(op.track) + 5, 3.5, 0, 2 * Math.PI);
    pen.fill();
  }
}

// Gives the times of as many calls and returns as have room.
function drawAxis() {
  const events = layout.events;
  let i = lowerBound(events.length, (i) => events[i].x < from);
  while (i < events.length) {
    const {op, isReturn} = events[i];
    const x = xOf(events[i].x);
    const label = isReturn ? op.returnedText : op.calledText;
    const end = x + 4 + textWidth(label);
    if (end > wide) break;
    pen.fillRect(x, 6, 1, TOP - 6);
    pen.fillText(label, x + 4, 12);
    const free = placeOf(end + 16);
    i = lowerBound(events.length, (i) => events[i].x < free);
  }
}

// Returns the height of the picture.
function resize() {
  wide = canvas.clientWidth;
  each = Math.max(27,
                  Math.min(44, (window.innerHeight * 0.55 - TOP) / rowCount));
  const high = Math.min(TOP + rowCount * each + 4,
                        Math.max(200, window.innerHeight * 0.7));
  const ratio = window.devicePixelRatio || 1;
  canvas.style.height = high + 'px';
  canvas.width = wide * ratio;
  canvas.height = high * ratio;
  top_ = Math.max(0, Math.min(top_, TOP + rowCount * each + 4 - high));
  pen.setTransform(ratio, 0, 0, ratio, 0, 0);
  pen.font = '12px ' + colours.mono;
  pen.textBaseline = 'middle';
  return high;
}

// The bars of the last picture, each with the label that it got.
let drawnBars = [];

function draw() {
  const first = lowerBound(ops.length, (i) => ends[i] < from);
  const last = lowerBound(ops.length, (i) => ops[i].left <= to);
  findRows(first, last);
  const high = resize();
  pen.save();
  pen.beginPath();
  pen.rect(LEFT, TOP, wide - LEFT, high - TOP);
  pen.clip();
  pen.fillStyle = colours.line;
  for (let row = 1; row <= rowCount; ++row) {
    pen.fillRect(LEFT, TOP + row * each - 1 - top_, wide, 1);
  }
  const visible = [];
  for (let i = first; i < last; ++i) {
    const op = ops[i], y = yOf(op.track);
    if (rows[op.track] < 0 || y + each < TOP || y > high) continue;
    if (op.returned === null) drawTail(op);
    if (op.right >= from) visible.push(i);
  }
  const orders = visibleOrders();
  orders.forEach(drawOrderLine);
  edges = tracks.map(() => -1);
  lastColour = '';
  drawnBars = visible.map((i) => ({op: ops[i], label: drawOne(i)}));
  orders.forEach(drawOrderPoints);
  pen.restore();
  pen.fillStyle = colours.faint;
  tracks.forEach((name, track) => {
    if (rows[track] < 0) return;
    const y = yOf(track) + each / 2 + 3;
    if (y > TOP - 4 && y < high + each) pen.fillText(name, 8, y, LEFT - 12);
  });
  drawAxis();
  const hidden = rowCount - Math.floor((high - TOP) / each);
  byId('more').textContent = hidden <= 0 ? '' :
      `${plural(hidden, 'row')} out of view: drag up or down.`;
  canvas.dataset.drawn = drawnBars.length;
  canvas.dataset.from = from;
  canvas.dataset.to = to;
}

// Once for each picture that the screen shows.
let waits = false;
function drawSoon() {
  if (waits) return;
  waits = true;
  requestAnimationFrame(() => { waits = false; draw(); });
}

function show(first, last) {
  const all = Math.max(layout.width, fullSpan());
  const span = Math.max(fullSpan() / 4, Math.min(last - first, all));
  from = Math.max(0, Math.min(first, all - span));
  to = from + span;
  drawSoon();
}

function tell(i) {
  const op = ops[i];
  return `#${op.id} ${lanes[op.lane]}\n${op.words}\n` +
      `called at ${op.calledText}, ` +
      (op.returned === null ? 'outcome unknown' :
                              `returned at ${op.returnedText}`) +
      (op.outcome === 1 ? '\nfailed: the value differed' : '') +
      (op.place === null || op.bad ?
           '' : `\nposition ${op.place} in the linearization`) +
      (op.bad ? '\nin conflict' : '');
}

function choose(i, move) {
  if (i < 0 || i >= ops.length) return;
  chosen = i;
  const op = ops[i];
  byId('chosen').textContent = tell(i);
  canvas.dataset.chosen = op.id;
  if (move && (op.left < from || op.right > to)) {
    const margin = Math.max(0, to - from - (op.right - op.left)) / 2;
    show(op.left - margin, op.left - margin + to - from);
  }
  draw();
  const y = yOf(op.track);
  if (y < TOP || y + each > canvas.clientHeight) {
    top_ = Math.max(0, rows[op.track] * each - canvas.clientHeight / 2);
    drawSoon();
  }
}

// Shows the key and the operations that the controls select, from the start.
function showSelection() {
  const key = Number(byId('key').value);
  const ofKey = allOps.filter((op) => op.key === key);
  const conflict = ofKey.filter((op) => op.bad);
  byId('only-part').hidden = conflict.length === 0;
  ops = conflict.length > 0 && byId('only').checked ? conflict : ofKey;
  pen.font = '12px ' + colours.mono;
  characterWidth = pen.measureText('0'.repeat(100)).width / 100;
  const longest = ofKey.reduce(
      (most, op) => Math.max(most, lanes[op.lane].length), 4);
  LEFT = Math.min(canvas.clientWidth / 4, 18 + characterWidth * longest);
  layout = layOut(ops, (op) => textWidth(fullLabel(op.words)));
  tracks = assignTracks(ops, lanes);
  let end = -1;
  ends = ops.map(
      (op) => end = Math.max(end, op.returned === null ? Infinity : op.right));
  chosen = -1;
  top_ = 0;
  byId('chosen').textContent = 'Click an operation for details.';
  describeKey(history_.keys[key], conflict);
  show(0, fullSpan());
}

// Leaves out the other operations if the conflict does not fit with them.
function toConflict() {
  const first = allOps.find((op) => op.bad);
  if (first === undefined) return;
  if (!ops.some((op) => op.bad)) byId('key').value = first.key;
  for (const only of [false, true]) {
    byId('only').checked = only;
    showSelection();
    if (centreConflict()) return;
  }
  // Its labels get shorter, so that all of the conflict is in view.
  show(0, Infinity);
}

// Returns whether all of the conflict is in view.
function centreConflict() {
  const bad = ops.filter((op) => op.bad);
  if (bad.length === 0) return true;
  const end = bad.reduce((most, op) => Math.max(most, op.right), 0);
  const room = fullSpan() - (end - bad[0].left);
  const begin = bad[0].left - Math.max(room / 2, EVENT_GAP);
  show(begin, begin + fullSpan());
  choose(ops.indexOf(bad[0]), false);
  return room >= 2 * EVENT_GAP;
}

function toAll() {
  if (byId('only').checked) {
    byId('only').checked = false;
    showSelection();
  }
  show(0, Infinity);
}

const toFullSize = () =>
    show((from + to - fullSpan()) / 2, (from + to + fullSpan()) / 2);
const zoom = (factor, at) =>
    show(at - (at - from) * factor, at + (to - at) * factor);

// The operation at a place of the picture.
function at(x, y) {
  const track = rows.indexOf(Math.floor((y - TOP + top_) / each));
  const place = placeOf(x), slack = 4 / (wide - LEFT) * (to - from);
  let hit = -1;
  for (let i = lowerBound(ops.length, (i) => ends[i] < place - slack);
       i < ops.length && ops[i].left - slack <= place; ++i) {
    const op = ops[i];
    const inBar = place <= op.right + slack;
    // The line of an unknown outcome lies behind all bars.
    if (op.track === track && (inBar || op.returned === null)) hit = i;
  }
  return hit;
}

canvas.addEventListener('wheel', (event) => {
  event.preventDefault();
  zoom(event.deltaY > 0 ? 1.25 : 0.8, placeOf(event.offsetX));
}, {passive: false});
let grip = null;
canvas.addEventListener('pointerdown', (event) => {
  grip = {x: event.offsetX, y: event.offsetY, from, to, top_};
});
window.addEventListener('pointerup', () => { grip = null; });
canvas.addEventListener('pointerleave', () => { byId('hint').hidden = true; });
canvas.addEventListener('pointermove', (event) => {
  const hint = byId('hint');
  if (grip === null) {
    const i = at(event.offsetX, event.offsetY);
    hint.hidden = i < 0;
    if (i < 0) return;
    hint.textContent = tell(i);
    const {offsetWidth: wide, offsetHeight: high} = hint;
    hint.style.left =
        Math.max(4, Math.min(event.clientX + 12, innerWidth - wide - 4)) + 'px';
    hint.style.top =
        (event.clientY + 16 + high < innerHeight ? event.clientY + 16 :
                                                   event.clientY - high - 8) +
        'px';
    return;
  }
  hint.hidden = true;
  const dx = event.offsetX - grip.x, dy = event.offsetY - grip.y;
  if (Math.abs(dx) + Math.abs(dy) < 4) return;
  const shift = dx / (wide - LEFT) * (grip.to - grip.from);
  if (event.pointerType === 'mouse') top_ = Math.max(0, grip.top_ - dy);
  show(grip.from - shift, grip.to - shift);
});
canvas.addEventListener('click', (event) => {
  choose(at(event.offsetX, event.offsetY), false);
});

window.addEventListener('keydown', (event) => {
  const span = to - from, middle = (from + to) / 2;
  const keys = {
    'ArrowLeft': () => show(from - span / 4, to - span / 4),
    'ArrowRight': () => show(from + span / 4, to + span / 4),
    'ArrowDown': () => choose(chosen + 1, true),
    'ArrowUp': () => choose(chosen - 1, true),
    '+': () => zoom(0.6, middle),
    '-': () => zoom(1 / 0.6, middle),
    'c': toConflict,
    '0': toAll,
    '1': toFullSize,
  };
  if (!(event.key in keys) || event.ctrlKey || event.metaKey ||
      event.target === byId('key')) {
    return;
  }
  event.preventDefault();
  keys[event.key]();
});
byId('to-conflict').addEventListener('click', toConflict);
byId('to-all').addEventListener('click', toAll);
byId('to-full').addEventListener('click', toFullSize);
for (const id of ['key', 'only']) {
  byId(id).addEventListener('change', () => {
    showSelection();
    centreConflict();
  });
}
byId('closer').addEventListener('click', () => zoom(0.6, (from + to) / 2));
byId('further').addEventListener('click', () => zoom(1 / 0.6, (from + to) / 2));

function readColours() {
  const style = getComputedStyle(document.documentElement);
  for (const name of ['line', 'ink', 'faint', 'chosen', 'label', 'ok', 'failed',
                      'unknown', 'bad', 'mono']) {
    colours[name] = style.getPropertyValue('--' + name).trim();
  }
}

function addToLegend(words, colour, kind, open) {
  const item = document.createElement('li');
  const sample = document.createElement('canvas');
  const ratio = window.devicePixelRatio || 1;
  sample.width = 30 * ratio;
  sample.height = 14 * ratio;
  sample.style.width = '30px';
  sample.style.height = '14px';
  const pen = sample.getContext('2d');
  pen.scale(ratio, ratio);
  pen.fillStyle = colours[colour];
  shape(pen, kind, open, 1, 1, open ? 16 : 28, 12);
  pen.fill();
  if (open) pen.fillRect(16, 6, 14, 2);
  item.append(sample, words);
  byId('legend').append(item);
}

// The legend has only what is there.
function describeKey(key, conflict) {
  byId('legend').replaceChildren();
  KINDS.forEach((words, kind) => {
    if (ops.some((op) => op.kind === kind)) addToLegend(words, 'ok', kind, false);
  });
  if (ops.some((op) => op.outcome === 1)) {
    addToLegend('failed compare-and-set', 'failed', 2, false);
  }
  if (ops.some((op) => op.returned === null)) {
    addToLegend('outcome unknown', 'unknown', 1, true);
  }
  if (conflict.length > 0) addToLegend('in conflict', 'bad', 1, false);
  if (layout.orders.length > 0) {
    const item = document.createElement('li');
    item.textContent = '●—● ' + {
      'linearizable': 'the linearization',
      'undecided': 'the linearization of the verified prefix',
      'not linearizable': 'a valid order of the conflict without its last operation',
    }[key.verdict];
    byId('legend').append(item);
  }
  byId('conflict-part').hidden = byId('explanation-part').hidden =
      conflict.length === 0;
  byId('explanation').textContent = key.explanation.replace(/^  /gm, '');
  const LISTED_MAX = 200;
  byId('conflict').replaceChildren(...conflict.slice(0, LISTED_MAX).map((op) => {
    const item = document.createElement('li');
    item.tabIndex = 0;
    item.textContent = `#${op.id} ${lanes[op.lane]}: ${op.words}`;
    for (const type of ['click', 'focus']) {
      item.addEventListener(type, () => choose(ops.indexOf(op), true));
    }
    return item;
  }));
}

// Keys that fail come first.
function listKeys() {
  const VERDICTS = ['not linearizable', 'undecided', 'linearizable'];
  const collator = new Intl.Collator('en', {numeric: true});
  const keys = history_.keys.map((key, index) => ({...key, index}));
  keys.sort((a, b) =>
      VERDICTS.indexOf(a.verdict) - VERDICTS.indexOf(b.verdict) ||
      collator.compare(a.name, b.name));
  for (const key of keys) {
    byId('key').add(new Option(`${key.name}: ${key.verdict}`, key.index));
  }
  byId('key-part').hidden = keys.length < 2 && !keys[0]?.name;
}

function start() {
  readColours();
  byId('summary').textContent = 'Raftproof linearizability check · ' +
      `${history_.model} model · ${plural(allOps.length, 'operation')}`;
  byId('title').textContent = history_.title;
  const verdict = byId('verdict');
  verdict.textContent = history_.verdict;
  verdict.classList.toggle('bad', history_.verdict === 'not linearizable');
  verdict.classList.toggle('open', history_.verdict === 'undecided');
  byId('why').textContent = history_.why;
  byId('advice').textContent = history_.hint;
  byId('to-conflict').disabled = !allOps.some((op) => op.bad);
  if (history_.keys.length === 0) {
    history_.keys.push({name: '', verdict: history_.verdict, explanation: ''});
  }
  listKeys();
  showSelection();
  toConflict();
  draw();
}

start();
window.addEventListener('resize', () => {
  // The scale stays, so that labels still fit.
  show(from, from + (to - from) * fullSpan() / (wide - LEFT));
});
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
  readColours();
  showSelection();
  centreConflict();
});
