// What steps did to nodes and links, beside the lanes.

const BADGE_COLOURS = {up: 'var(--t3)', down: 'var(--bad)', bad: 'var(--bad)'};

// Where the badges of a node begin, so that neither the heads of arrows that
// come from the right nor lines that go there are under them.
function placeOfBadges(step, id) {
  const here = frames.steps[step];
  const all = [...here.sent, ...here.ended].map(m => frames.messages[m]);
  const comes = all.some(message => message.ended === step &&
                                    message.fate === 'delivered' &&
                                    message.to === id && message.from > id);
  const goes = all.some(message => message.sent === step &&
                                   message.from === id && message.to > id);
  return {x: laneX(id) + (comes ? 20 : 9),
          y: rowY(step) + (comes && !goes ? 5 : goes && !comes ? -5 : 0)};
}

function drawBadges(labels, step, id, badges) {
  let {x, y} = placeOfBadges(step, id);
  const most =
      id === frames.nodes ? layout.told - 2 : laneX(id) + layout.lane - 14;
  for (const [text, kind] of badges) {
    const width = Labels.widthOf(text);
    if (x + width > most) break;
    const colour = kind === 'term' ? hueOf(nodeAt(step, id).term) :
        BADGE_COLOURS[kind] || `var(--${kind})`;
    labels.add(text, x + width / 2, y, colour,
               kind === 'term' || kind === 'down' ? 'badge strong' : 'badge');
    if (kind === 'term') labels.terms.add(`${step} ${id}`);
    x += width + 2;
  }
}

function drawEvents(parent, labels, step) {
  const here = frames.steps[step];
  here.touched.forEach((id, order) => {
    const node = nodeAt(step, id);
    shape(parent, 'circle', {
      cx: laneX(id), cy: rowY(step), r: 4.5, stroke: 'var(--ground)',
      fill: node.up ? hueOf(node.term) : 'var(--bad)', 'stroke-width': 1.5});
    if (here.wiped === id) wipedDisk(parent, laneX(id), rowY(step));
    labels.avoid(laneX(id), rowY(step), 12, 12);
    if (hasBadges()) drawBadges(labels, step, id, here.badges[order]);
  });
}

// A link that was cut in this step ends at a bar, one that was mended in an
// arrow.
function drawCuts(parent, labels, step) {
  if (step === 0) return;
  const key = link => link.join();
  const now = new Map((frames.steps[step].cut || []).map(l => [key(l), l]));
  const then = new Map((frames.steps[step - 1].cut || []).map(l => [key(l), l]));
  const y = rowY(step);
  const changed = (a, b) => [...a].filter(([k]) => !b.has(k)).map(([, l]) => l);
  const cuts = changed(now, then);
  const mends = changed(then, now);
  // Signs of many links would stand on one another, or on other lanes.
  const signs = hasBadges() && cuts.length + mends.length < 3;
  const draw = (link, colour, sign) => {
    const x1 = laneX(link[0]);
    const side = Math.sign(link[1] - link[0]) || 1;
    const x2 = laneX(link[1]) - side * 8;
    shape(parent, 'line', {x1, y1: y, x2, y2: y, stroke: colour,
                           'stroke-width': 1.5, 'stroke-dasharray': '1 4'});
    if (sign === 'cut') {
      shape(parent, 'line', {x1: x2, y1: y - 6, x2, y2: y + 6, stroke: colour,
                             'stroke-width': 2.5});
    } else {
      head(parent, x2 + side * 2, y, x1, y, colour);
    }
    if (!signs) return;
    labels.addOnLine(sign, {x1, y1: y, x2, y2: y}, [0.5, 0.4, 0.6], colour);
  };
  cuts.forEach(link => draw(link, 'var(--bad)', 'cut'));
  mends.forEach(link => draw(link, 'var(--ask)', 'healed'));
}
