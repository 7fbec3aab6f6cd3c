'use strict';
// operations: [lane, called, returned or null, kind, outcome, words, place in
// the order or null, 1 if in conflict], in the order of their calls. Times are
// counted from `begin` on.
const history_ = JSON.parse(document.getElementById('history').textContent);
const ops = history_.operations;
const lanes = history_.lanes;
const byId = (id) => document.getElementById(id);
const plural = (count, noun) => `${count} ${noun}${count === 1 ? '' : 's'}`;
const canvas = byId('lanes');
const pen = canvas.getContext('2d');
const OUTCOMES = ['ok', 'failed', 'unknown'];
const KINDS = ['read', 'write', 'read and write'];
const TOP = 24;
const LEFT = Math.min(110, 14 + 7 * Math.max(...lanes.map((l) => l.length), 4));
let from = 0, to = 1, top_ = 0, chosen = -1;
let colours = {};

// By operation, the latest end of all until it: what is left of a picture ends
// before it.
const ends = [];
for (const op of ops) {
  const end = op[2] === null ? Infinity : op[2];
  ends.push(Math.max(end, ends.length ? ends[ends.length - 1] : -1));
}
const lowerBound = (count, isBefore) => {
  let low = 0, high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(middle)) low = middle + 1; else high = middle;
  }
  return low;
};

// By lane, its row in the picture, or -1: only where something happens there is
// one.
let rows = lanes.map((_, lane) => lane), rowCount = lanes.length;
const collator = new Intl.Collator('en', {numeric: true});
const lanesByName =
    [...lanes.keys()].sort((a, b) => collator.compare(lanes[a], lanes[b]));
// Of the picture that was drawn last: its width, and the height of a row.
let wide = 1, each = 1;
const xOf = (time) => LEFT + (time - from) / (to - from) * (wide - LEFT);
const timeOf = (x) => from + (x - LEFT) / (wide - LEFT) * (to - from);
const yOf = (lane) => TOP + rows[lane] * each - top_;
const told = (time) => String(BigInt(history_.begin) + BigInt(Math.round(time)));

// What an operation looks like: its kind is its shape, an end that nobody knows
// is open.
function shape(pen, kind, open, x, y, width, height) {
  const slant = Math.min(height / 2, width / 2);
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
function layOut(first, last) {
  const busy = lanes.map(() => false);
  let before = 0;
  for (let i = first; i < last; ++i) {
    const op = ops[i];
    if (op[2] === null && op[1] < from && !op[7]) {
      ++before;
    } else if (op[2] === null || op[2] >= from) {
      busy[op[0]] = true;
    }
  }
  rowCount = 0;
  for (const lane of lanesByName) rows[lane] = busy[lane] ? rowCount++ : -1;
  byId('before').textContent = before === 0 ? '' :
      `${plural(before, 'earlier operation')} with an unknown outcome ` +
          'may still take effect.';
}

// Where most operations are narrower than a line, those that would stand upon
// one another are drawn once: by lane, where the last one ended.
let edges = [];
let lastColour = '';

function drawNarrow(op, y, height) {
  const x = Math.round(xOf(op[1])), right = Math.round(xOf(op[2]));
  if (right - x >= 3) return false;
  if (right <= edges[op[0]]) return true;
  edges[op[0]] = Math.max(right, x + 1);
  const colour = colours[OUTCOMES[op[4]]];
  if (lastColour !== colour) pen.fillStyle = lastColour = colour;
  pen.fillRect(x, y, edges[op[0]] - x, height);
  return true;
}

// Returns the longest label that fits in `width` pixels, or ''. Labels are not
// clipped, because "read 1" cut from "read 15" would show a wrong value.
function labelFor(words, place, width) {
  const short = words.replace(/^attempted (.*)/, '$1?')
                    .replace(/^compare-and-set from ([\w:.-]+|"\w*") to /,
                             'cas $1→')
                    .replace(/^(cas \S+), which failed/, '$1');
  const shortest = short.replace(/^read /, 'r ').replace(/^write /, 'w ');
  const verb = short.match(/^[\w-]*/)[0] + '…';
  const labels = [words, short, shortest];
  const numbered = place === null ? [] : labels.map((l) => `${place}: ${l}`);
  return [...numbered, ...labels, verb].find(
      (label) => pen.measureText(label).width <= width) ?? '';
}

function drawOne(i) {
  const y = yOf(ops[i][0]) + 3, height = each - 7;
  if (ops[i][2] !== null && !ops[i][7] && i !== chosen &&
      drawNarrow(ops[i], y, height)) {
    return;
  }
  lastColour = '';
  const [, called, returned, kind, outcome, words, place, bad] = ops[i];
  const open = returned === null;
  const x = Math.max(xOf(called), LEFT - 20);
  const width = open ? Math.min(72, wide / 12) :
                       Math.max(2, Math.min(xOf(returned), wide + 20) - x);
  pen.fillStyle = pen.strokeStyle =
      bad ? colours.bad : colours[OUTCOMES[outcome]];
  if (open) {
    // It may take effect until the end.
    pen.globalAlpha = bad ? 0.9 : 0.45;
    pen.fillRect(x, y + height / 2 - 1, wide - x, 2);
    pen.globalAlpha = 1;
  }
  shape(pen, width < 6 ? 1 : kind, open, x, y, width, height);
  pen.fill();
  if (i === chosen) {
    pen.strokeStyle = colours.chosen;
    pen.lineWidth = 3;
    pen.stroke();
  }
  if (width < 30) return;
  const left = Math.max(x + (kind === 2 ? height / 2 + 2 : 4), LEFT + 2);
  const right = Math.min(x + width, wide) - 3;
  pen.fillStyle = colours.label;
  pen.fillText(labelFor(words, place, right - left), left, y + height / 2 + 1);
}

// Draws ticks at round offsets from the first call, as many as have room.
function drawAxis() {
  pen.fillText('time', 8, 12);
  const room = Math.max(70, pen.measureText(told(to)).width + 24);
  const least = Math.max(1, (to - from) * room / (wide - LEFT));
  const power = 10 ** Math.floor(Math.log10(least));
  const step = power * [1, 2, 5, 10].find((n) => n * power >= least);
  const first = Math.max(0, Math.ceil(from / step));
  for (let i = 0; i <= (to - from) / step; ++i) {
    const time = (first + i) * step, x = xOf(time), label = told(time);
    if (x + 4 + pen.measureText(label).width > wide) break;
    pen.fillRect(x, 6, 1, TOP - 6);
    pen.fillText(label, x + 4, 12);
  }
}

function draw() {
  const first = lowerBound(ops.length, (i) => ends[i] < from);
  const last = lowerBound(ops.length, (i) => ops[i][1] <= to);
  layOut(first, last);
  wide = canvas.clientWidth;
  each = Math.max(18,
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
  pen.save();
  pen.beginPath();
  pen.rect(LEFT, TOP, wide - LEFT, high - TOP);
  pen.clip();
  pen.fillStyle = colours.line;
  for (let row = 1; row <= rowCount; ++row) {
    pen.fillRect(LEFT, TOP + row * each - 1 - top_, wide, 1);
  }
  edges = lanes.map(() => -1);
  let drawn = 0;
  for (let i = first; i < last; ++i) {
    if (rows[ops[i][0]] < 0 || (ops[i][2] !== null && ops[i][2] < from)) {
      continue;
    }
    const y = yOf(ops[i][0]);
    if (y + each < TOP || y > high) continue;
    ++drawn;
    drawOne(i);
  }
  pen.restore();
  pen.fillStyle = colours.faint;
  lanes.forEach((name, lane) => {
    if (rows[lane] < 0) return;
    const y = yOf(lane) + each / 2;
    if (y > TOP - 4 && y < high + each) pen.fillText(name, 8, y, LEFT - 12);
  });
  drawAxis();
  canvas.dataset.drawn = drawn;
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
  const all = history_.end + Math.max(1, history_.end / 50);
  const span = Math.max(4, Math.min(last - first, all * 1.02));
  from = Math.max(-all / 100, Math.min(first, all - span));
  to = from + span;
  drawSoon();
}

function tell(i) {
  const [lane, called, returned, kind, outcome, words, place, bad] = ops[i];
  return `#${history_.ids[i]} ${lanes[lane]}\n${words}\n` +
      `called at ${told(called)}, ` +
      (returned === null ? 'outcome unknown' :
                           `returned at ${told(returned)}`) +
      (outcome === 1 ? '\nfailed: the value differed' : '') +
      (place === null ? '' : `\nposition ${place} in the linearization`) +
      (bad ? '\nin conflict' : '');
}

function choose(i, move) {
  if (i < 0 || i >= ops.length) return;
  chosen = i;
  const op = ops[i];
  byId('chosen').textContent = tell(i);
  canvas.dataset.chosen = history_.ids[i];
  if (move && (op[1] < from || op[1] > to)) {
    const half = (to - from) / 2;
    show(op[1] - half, op[1] + half);
  }
  const y = yOf(op[0]);
  if (y < TOP || y + each > canvas.clientHeight) {
    top_ = Math.max(0, rows[op[0]] * each - canvas.clientHeight / 2);
  }
  drawSoon();
}

function toConflict() {
  const bad = ops.filter((op) => op[7]);
  if (bad.length === 0) return;
  const begin = Math.min(...bad.map((op) => op[1]));
  const end = Math.max(...bad.map((op) => op[2] === null ? op[1] : op[2]));
  const room = Math.max(1, (end - begin) / 8);
  show(begin - room, end + room);
  choose(ops.findIndex((op) => op[7]), false);
}

const toAll = () => show(0, Infinity);
const zoom = (factor, at) =>
    show(at - (at - from) * factor, at + (to - at) * factor);

// The operation at a place of the picture, those in conflict first.
function at(x, y) {
  const lane = rows.indexOf(Math.floor((y - TOP + top_) / each));
  const time = timeOf(x), slack = 4 / (wide - LEFT) * (to - from);
  let hit = -1;
  for (let i = lowerBound(ops.length, (i) => ends[i] < time - slack);
       i < ops.length && ops[i][1] - slack <= time; ++i) {
    const [own, , returned] = ops[i];
    if (own !== lane || (returned !== null && returned + slack < time)) continue;
    // What is open lies behind all others.
    if (hit < 0 || returned !== null || ops[hit][2] === null) hit = i;
  }
  return hit;
}

canvas.addEventListener('wheel', (event) => {
  event.preventDefault();
  zoom(event.deltaY > 0 ? 1.25 : 0.8, timeOf(event.offsetX));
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
  };
  if (!(event.key in keys) || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  keys[event.key]();
});
byId('to-conflict').addEventListener('click', toConflict);
byId('to-all').addEventListener('click', toAll);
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

function start() {
  readColours();
  byId('summary').textContent = 'Raftproof linearizability check · ' +
      `${history_.model} model · ${plural(ops.length, 'operation')}`;
  byId('title').textContent = history_.title;
  const verdict = byId('verdict');
  verdict.textContent = history_.verdict;
  verdict.classList.toggle('bad', history_.verdict === 'not linearizable');
  verdict.classList.toggle('open', history_.verdict === 'undecided');
  byId('why').textContent = history_.why;
  byId('legend').replaceChildren();
  // Only what there is.
  KINDS.forEach((words, kind) => {
    if (ops.some((op) => op[3] === kind)) addToLegend(words, 'ok', kind, false);
  });
  if (ops.some((op) => op[4] === 1)) {
    addToLegend('failed compare-and-set', 'failed', 2, false);
  }
  if (ops.some((op) => op[2] === null)) {
    addToLegend('outcome unknown', 'unknown', 1, true);
  }
  const bad = ops.some((op) => op[7]);
  if (bad) addToLegend('in conflict', 'bad', 1, false);
  byId('to-conflict').disabled = !bad;
  byId('conflict-part').hidden = byId('explanation-part').hidden = !bad;
  byId('explanation').textContent = history_.explanation.replace(/^  /gm, '');
  if (ops.some((op) => op[6] !== null)) {
    const item = document.createElement('li');
    item.textContent = 'N: position in the linearization';
    byId('legend').append(item);
  }
}

start();
ops.forEach((op, i) => {
  if (!op[7]) return;
  const item = document.createElement('li');
  item.tabIndex = 0;
  item.textContent = `#${history_.ids[i]} ${lanes[op[0]]}: ${op[5]}`;
  item.addEventListener('click', () => choose(i, true));
  item.addEventListener('focus', () => choose(i, true));
  byId('conflict').append(item);
});
window.addEventListener('resize', drawSoon);
matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
  start();
  drawSoon();
});
// A long history begins where it is interesting, or where it can be read.
const READABLE = 200;
if (ops.some((op) => op[7])) {
  toConflict();
} else {
  show(0, ops.length > READABLE ? ops[READABLE][1] : Infinity);
}
draw();
