// The logs above one another, index by index.

const SHOWN_INDEXES = 50;

// The last indexes that any node has, oldest first.
function shownIndexes(step) {
  let low = Infinity;
  let high = 0;
  for (let id = 1; id <= frames.nodes; ++id) {
    const node = nodeAt(step, id);
    if (!node.up && !node.log.length) continue;
    high = Math.max(high, node.last ?? frames.entries[node.log.at(-1)][0]);
    if (node.log.length) low = Math.min(low, frames.entries[node.log[0]][0]);
  }
  low = Math.max(low, high - SHOWN_INDEXES + 1);
  const indexes = [];
  for (let index = low; index <= high; ++index) indexes.push(index);
  return indexes;
}

// The position of a node's entry of this index, if it is among its last ones.
function entryOf(node, index) {
  node.byIndex ??=
      new Map(node.log.map(entry => [frames.entries[entry][0], entry]));
  return node.byIndex.get(index);
}

// A node as it was before the step, if it was up; else as it is.
function nodeBefore(step, id) {
  const before = step > 0 ? nodeAt(step - 1, id) : nodeAt(step, id);
  return before.up ? before : nodeAt(step, id);
}

// The same of what the node had before. What was too far from the end of its
// log to be known is taken to be what is there now.
function oldEntryOf(node, before, index) {
  return entryOf(before, index) ??
      (index <= before.last ? entryOf(node, index) : undefined);
}

// Whether the step wrote or removed a node's entry of this index.
function writes(step, id, index) {
  const node = nodeAt(step, id);
  return node.up && index >= node.first &&
      entryOf(node, index) !== oldEntryOf(node, nodeBefore(step, id), index);
}

function commits(step, id, index) {
  const node = nodeAt(step, id);
  return node.up && nodeBefore(step, id).commit < index && index <= node.commit;
}

function differ(step, index) {
  const terms = new Set();
  for (let id = 1; id <= frames.nodes; ++id) {
    const entry = entryOf(nodeAt(step, id), index);
    if (entry !== undefined) terms.add(frames.entries[entry][1]);
  }
  return terms.size > 1;
}

// The index that a link or the violation names, if the table has it.
function namedIndex(step, indexes) {
  const violates = frames.violation?.step === step && !frames.violation.stored;
  const index = state.index ?? (violates ? indexAtFault() : null);
  return indexes.includes(index) ? index : undefined;
}

// What a reader wants to see of long logs: a named index, else what the step
// wrote, else what it committed, else where they differ, else their end.
function indexThatMatters(step, indexes) {
  const ids = Array.from({length: frames.nodes}, (_, i) => i + 1);
  const first = what =>
      indexes.find(index => ids.some(id => what(step, id, index)));
  return namedIndex(step, indexes) ?? first(writes) ?? first(commits) ??
      indexes.find(index => differ(step, index)) ?? indexes.at(-1);
}

function showCell(place, node, before, index) {
  const entry = entryOf(node, index);
  const old = oldEntryOf(node, before, index);
  if (entry === undefined) {
    if (index < node.first) {
      element(place, 'span', 'cell gone').title = 'compacted';
    } else if (old !== undefined) {
      element(place, 'span', 'cell removed', '×').title =
          `entry ${index} of term ${frames.entries[old][1]} was removed`;
    }
    return;
  }
  const [, term, text] = frames.entries[entry];
  const cell = element(place, 'span', 'cell', term);
  cell.style.setProperty('--hue', hueOf(term));
  const states = [];
  if (index <= node.commit) states.push('committed');
  if (index <= node.applied) states.push('applied');
  if (entry !== old) states.push('fresh');
  cell.classList.add('at', ...states);
  cell.title = `entry ${index} of term ${term}: ${text}` +
      (states.length ? `\n${states.join(', ')}` : '');
}

function showLogs(step) {
  const indexes = shownIndexes(step);
  if (!indexes.length) return;
  const wide =
      element(part('logs', 'Logs: term by node and index'), 'div', 'wide');
  const table = element(wide, 'table', 'logs');
  const titles = element(table, 'tr');
  element(titles, 'th', 'who');
  const named = namedIndex(step, indexes);
  for (const index of indexes) {
    element(titles, 'th', index === named ? 'named' : '', index);
  }
  for (let id = 1; id <= frames.nodes; ++id) {
    const row = element(table, 'tr');
    element(row, 'th', 'who', id);
    const node = nodeAt(step, id);
    if (!node.up) {
      row.className = 'durable';
      row.title = 'The node is down. This is its durable log.';
      if (!node.log.length) continue;
    }
    for (const index of indexes) {
      showCell(element(row, 'td'), node, nodeBefore(step, id), index);
    }
  }
  const matters =
      titles.children[1 + indexes.indexOf(indexThatMatters(step, indexes))];
  wide.scrollLeft =
      matters.offsetLeft + (matters.offsetWidth - wide.clientWidth) / 2;
}
