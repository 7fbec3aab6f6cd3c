// The lanes: what each node is, step by step.

const BARS = {leader: 12, candidate: 8, 'pre-candidate': 8, follower: 4};

// Calls `draw(from, to)` for each run of steps in [first, end] for which `key`
// is the same; a run reaches down to the step where the next one begins.
function runs(first, end, key, draw) {
  for (let from = first; from <= end;) {
    let to = from;
    const here = key(from);
    while (to < end && key(to + 1) === here) ++to;
    draw(from, to + 1);
    from = to + 1;
  }
}

function drawLane(parent, id, first, end) {
  const x = laneX(id);
  const half = Math.min(layout.lane / 2 - 3, 36);
  runs(first, end, step => cutShare(step, id), (from, to) => {
    const share = cutShare(from, id);
    if (!share) return;
    shape(parent, 'rect', {
      x: x - half,
      width: half * 2,
      y: rowY(from),
      height: rowY(to) - rowY(from),
      fill: 'var(--cut)',
      opacity: 0.35 + 0.65 * share
    });
  });
  const looks = step => {
    const node = nodeAt(step, id);
    return node.up ? `${node.role} ${node.term}` : 'down';
  };
  runs(first, end, looks, (from, to) => {
    const node = nodeAt(from, id);
    const y = rowY(from);
    const height =
        (to > last ? rowY(last) + rowHeight(last) / 2 : rowY(to)) - y;
    if (!node.up) {
      shape(parent, 'rect', {x: x - half, width: half * 2, y, height,
                             fill: 'url(#hatch)'});
      return;
    }
    const width = BARS[node.role] || 4;
    const open = node.role.endsWith('candidate');
    shape(parent, 'rect', {
      x: x - width / 2, width, y, height, rx: open ? 0 : 2,
      fill: open ? 'var(--ground)' : hueOf(node.term),
      stroke: open ? hueOf(node.term) : 'none', 'stroke-width': 2,
      'stroke-dasharray': open ? '3 3' : 'none'});
  });
}

// The terms of a lane, left of it, where no badge in sight says them.
function drawTerms(labels, id, first, end) {
  const termAt = step => nodeAt(step, id).up ? nodeAt(step, id).term : 0;
  runs(first, end, termAt, (from, to) => {
    const term = termAt(from);
    const top = Math.max(rowY(from) + ROW / 2, 9);
    if (!term || top > rowY(to) - 7) return;
    if (rowY(from) > 0 && labels.terms.has(`${from} ${id}`)) return;
    const text = layout.lane < 26 ? `${term}` : `T${term}`;
    const width = Labels.widthOf(text);
    const x = laneX(id) - 7 - width / 2;
    // Further down if something stands there.
    let y = top;
    while (labels.isTaken(x, y, width) && y + 14 < rowY(to) - 7) y += 14;
    labels.add(text, x, y, hueOf(term), 'term');
  });
}

// Who and what the nodes are at the chosen step, above their lanes.
function drawHeader(chosen) {
  const lanes = document.getElementById('lanes');
  lanes.replaceChildren();
  for (let id = 1; id <= frames.nodes; ++id) {
    const node = nodeAt(chosen, id);
    const lane = element(lanes, 'div', 'lane');
    lane.style.left = `${laneX(id)}px`;
    element(lane, 'b', '', layout.lane < 80 ? id : `node ${id}`);
    const term = layout.lane < 26 ? node.term : `T${node.term}`;
    const full = `${node.role} ${term}`;
    const fits = layout.lane >= Math.max(80, Labels.widthOf(full));
    const title = fits ? full : term;
    const role = element(lane, 'span', '', node.up ? title : 'down');
    role.style.color = node.up ? hueOf(node.term) : 'var(--bad)';
    if (node.role === 'leader') role.style.fontWeight = 700;
  }
}
