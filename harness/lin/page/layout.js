'use strict';
// Places the operations of one key. The horizontal axis keeps the order of
// calls and returns but not their distances, so every bar fits its label.

const EVENT_GAP = 10;
const POINT_GAP = 8;
const LABEL_PADDING = 24;

// Sets `left` and `right` of each operation, and `point` of those in a
// linearization. `ops` are in the order of their calls. Returns the width, the
// events in order, and each linearization as a list of operations.
function layOut(ops, labelWidth) {
  const events = [];
  const orders = new Map();
  for (const op of ops) {
    op.left = op.point = null;
    events.push({op, rank: op.called, isReturn: false});
    if (op.returned !== null) {
      events.push({op, rank: op.returned, isReturn: true});
    }
    if (op.place === null) continue;
    if (!orders.has(op.part)) orders.set(op.part, {ops: [], placed: 0});
    orders.get(op.part).ops.push(op);
  }
  events.sort((a, b) => a.rank - b.rank);
  for (const order of orders.values()) {
    order.ops.sort((a, b) => a.place - b.place);
  }
  const openUntil = new Map();  // By lane, the end of its last open bar.
  let x = 0, width = 0;
  for (const event of events) {
    const op = event.op;
    x += EVENT_GAP;
    if (event.isReturn) {
      event.x = op.right = x = Math.max(x, op.right);
    } else {
      event.x = op.left = x = Math.max(x, openUntil.get(op.lane) ?? 0);
      op.right = x + labelWidth(op) + LABEL_PADDING;
      if (op.returned === null) openUntil.set(op.lane, op.right + EVENT_GAP);
      // Each point stands as early as its call and its predecessor allow.
      const order = op.place === null ? null : orders.get(op.part);
      while (order && order.placed < order.ops.length &&
             order.ops[order.placed].left !== null) {
        order.ops[order.placed++].point = x += POINT_GAP;
      }
    }
    width = Math.max(width, x, op.right);
  }
  return {
    width: width + EVENT_GAP,
    events,
    orders: [...orders.values()].map((order) => order.ops),
  };
}

// Sets `track` of each operation, and returns the name of each track. A process
// has several tracks if its operations overlap.
function assignTracks(ops, laneNames) {
  const ends = new Map();  // By lane, where each of its tracks ends.
  for (const op of ops) {
    if (!ends.has(op.lane)) ends.set(op.lane, []);
    const own = ends.get(op.lane);
    const free = own.findIndex((end) => end <= op.left);
    op.track = free < 0 ? own.length : free;
    own[op.track] = op.right;
  }
  const collator = new Intl.Collator('en', {numeric: true});
  const lanes = [...ends.keys()].sort(
      (a, b) => collator.compare(laneNames[a], laneNames[b]));
  const names = [];
  const firstTrack = new Map();
  for (const lane of lanes) {
    firstTrack.set(lane, names.length);
    ends.get(lane).forEach(() => names.push(laneNames[lane]));
  }
  for (const op of ops) op.track += firstTrack.get(op.lane);
  return names;
}
