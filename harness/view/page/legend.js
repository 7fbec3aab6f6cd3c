// The legend: kinds of messages at the foot of the page, and all else that the
// picture is made of, on demand.

// Each draws a mark around (0, 0), 40 wide and 20 high, as the lanes do.
const bar = (role, look) => parent => shape(parent, 'rect', {
  x: -BARS[role] / 2, y: -10, width: BARS[role], height: 20, ...look});
const ground = look => parent => shape(parent, 'rect', {
  x: -20, y: -10, width: 40, height: 20, ...look});
const dot = parent => shape(parent, 'circle', {
  cx: 0, cy: 0, r: 4.5, fill: 'var(--t2)', stroke: 'var(--ground)',
  'stroke-width': 1.5});
const line = look => parent => shape(parent, 'line', {
  x1: -18, y1: 0, x2: 18, y2: 0, stroke: 'var(--append)', 'stroke-width': 1.6,
  ...look});
const all = (...marks) => parent => marks.forEach(mark => mark(parent));
const label = (text, colour) => parent => shape(parent, 'text', {
  x: 0, y: 3.5, 'text-anchor': 'middle'}, text).style.fill = colour;

// A mark and its meaning; a string is the classes of a cell of a log.
const MARKS = [
  ['Nodes', [
    [bar('leader', {fill: 'var(--t2)'}), 'wide lane: leader'],
    [bar('candidate', {fill: 'none', stroke: 'var(--t2)', 'stroke-width': 2,
                       'stroke-dasharray': '3 3'}),
     'dashed lane: candidate or pre-candidate'],
    [bar('follower', {fill: 'var(--t2)'}),
     'narrow lane: follower, learner or non-member'],
    [all(...[1, 2, 3, 4].map(term => parent => shape(parent, 'rect', {
       x: term * 10 - 30, y: -5, width: 10, height: 10,
       fill: hueOf(term)}))),
     'the colour shows the term and repeats after 8 terms'],
    [label('T3', 'var(--t3)'), 'the node’s term'],
    [ground({fill: 'url(#hatch)'}), 'hatched: the node is down'],
    [all(ground({x: -20, width: 20, fill: 'var(--cut)', opacity: 0.5}),
         ground({x: 0, width: 20, fill: 'var(--cut)'})),
     'shaded: links of the node are cut; darker means more links'],
    [dot, 'dot: the step affects the node'],
    [parent => wipedDisk(parent, 0, 0),
     'the disk is wiped and the node restarts empty'],
  ]],
  ['Messages', [
    [all(line({x2: 10}), parent => head(parent, 16, 0, -18, 0,
                                        'var(--append)')),
     'a message, from sending to delivery'],
    [all(line({x2: 10, 'stroke-width': 1.1}),
         parent => head(parent, 16, 0, -18, 0, 'var(--append)', true)),
     'thin, with an open head: a response'],
    [line({'stroke-width': 2.6}),
     'thick: sent or delivered in the selected step'],
    [all(line({x2: 12}), parent => cross(parent, 14, 0, 'var(--bad)')),
     'cross: the message is lost'],
    [all(line({x2: 12}), parent => ring(parent, 14, 0, 3, 'var(--append)')),
     'ring: still in flight when the trace ends'],
    [all(line({x1: -8}),
         parent => ring(parent, -12, 0, 6.5, 'var(--append)'),
         parent => shape(parent, 'text', {x: -12, y: 3.5,
                                          'text-anchor': 'middle'}, '2')),
     'circled 2: a duplicate'],
    [all(line({stroke: 'var(--bad)', 'stroke-dasharray': '1 4'}),
         line({x1: 18, y1: -6, y2: 6, stroke: 'var(--bad)',
               'stroke-width': 2.5})),
     'dotted, with a bar: the link is cut'],
    [all(line({x2: 10, stroke: 'var(--ask)', 'stroke-dasharray': '1 4'}),
         parent => head(parent, 18, 0, 0, 0, 'var(--ask)')),
     'dotted, with a head: the link is healed'],
  ]],
  ['Beside a lane', [
    [label('votes 2', 'var(--votes)'), 'the node votes for node 2'],
    [label('+4..5', 'var(--append)'), 'entries 4 and 5 are appended'],
    [label('−4', 'var(--bad)'), 'entry 4 is truncated'],
    [label('…4', 'var(--snapshot)'), 'the log is compacted up to entry 4'],
    [label('✓5', 'var(--ask)'), 'the commit index advances to 5'],
    [label('config', 'var(--other)'), 'the configuration changes'],
  ]],
  ['Logs', [
    ['at', 'an entry, with its term'],
    ['committed', 'filled: committed'],
    ['committed applied', 'underlined: applied'],
    ['fresh', 'framed: appended in this step'],
    ['removed', 'crossed out: truncated in this step'],
    ['gone', 'grey: compacted'],
  ]],
];

// Those that the trace has, each with its colour and its pattern.
function showFamilies() {
  const shown = document.getElementById('families');
  const seen = new Set(frames.messages.map(message => message.family));
  for (const [family, {name, dashes}] of Object.entries(FAMILIES)) {
    if (!seen.has(family)) continue;
    const item = element(shown, 'span');
    const mark = shape(item, 'svg', {viewBox: '0 0 34 8', width: 34, height: 8});
    shape(mark, 'line', {x1: 0, y1: 4, x2: 34, y2: 4, 'stroke-width': 2,
                         stroke: `var(--${family})`, 'stroke-dasharray': dashes});
    item.append(name);
  }
}

function showMark(place, mark) {
  if (typeof mark === 'string') {
    const cell = element(place, 'span', `cell ${mark}`,
                         {gone: '', removed: '×'}[mark] ?? '2');
    cell.style.setProperty('--hue', hueOf(2));
    return;
  }
  mark(shape(place, 'svg', {viewBox: '-24 -12 48 24', width: 48, height: 24}));
}

function showLegend(shown) {
  const legend = document.getElementById('legend');
  legend.hidden = !shown;
  document.getElementById('explain').setAttribute('aria-expanded', shown);
  if (!shown || legend.childElementCount) return;
  for (const [title, marks] of MARKS) {
    const part = element(legend, 'section');
    element(part, 'h3', '', title);
    const list = element(part, 'dl');
    for (const [mark, meaning] of marks) {
      showMark(element(list, 'dt'), mark);
      element(list, 'dd', '', meaning);
    }
  }
}

function toggleLegend() {
  showLegend(document.getElementById('legend').hidden);
}
