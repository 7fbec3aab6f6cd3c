// The panel: all that is known of the chosen step.

const panel = document.getElementById('panel');

// A part of the panel with a title. Steps that have it show it at one place.
function part(name, title) {
  const made = element(panel, 'section');
  made.dataset.name = name;
  element(made, 'h3', '', title);
  return made;
}

function showHead(step) {
  const here = frames.steps[step];
  const title = element(panel, 'h2', '', `Step ${numberOf(step)} `);
  element(title, 'small', '', `of ${numberOf(last)}`);
  element(panel, 'p', 'action', here.text || 'initial state');
  const story = element(panel, 'p', 'story');
  story.id = 'story';
  appendLinked(story, here.story, step, false);
  const fall = frames.violation;
  if (fall && fall.step === step) {
    const box = element(panel, 'div',
                        fall.stored ? 'evidence stored' : 'evidence');
    box.id = 'evidence';
    element(
        box, 'b', '',
        fall.stored ? `${fall.invariant} (recorded, but not reproduced)` :
                      `${fall.invariant} violated`);
    appendLinked(element(box, 'span'), fall.evidence, step, !fall.stored);
    if (fall.cause) appendLinked(element(box, 'div'), fall.cause, step, true);
    if (step !== last && !fall.stored) {
      appendLinked(
          element(box, 'div'), `A run detects it at step ${numberOf(last)}.`,
          step, false);
    }
    for (const line of fall.stall || []) element(box, 'div', '', line);
  }
  if (frames.differsAt && parseInt(numberOf(step), 10) >= frames.differsAt) {
    element(
        panel, 'p', 'note',
        `From step ${frames.differsAt} on, the state differs from the ` +
            'recorded one. The library or the simulator has changed.');
  }
  if (frames.faultModelNote && (step === 0 || step === (fall?.step ?? last))) {
    element(panel, 'p', 'note narrow-only', frames.faultModelNote);
  }
}

function showNodes(step) {
  const wide = element(part('nodes', 'Nodes'), 'div', 'wide');
  const table = element(wide, 'table', 'nodes');
  const titles = element(table, 'tr');
  const ofLog =
      frames.logsUnknown ? [] : ['vote', 'leader', 'commit', 'applied', 'log'];
  for (const title of ['', 'role', 'term', ...ofLog]) {
    element(titles, 'th', '', title);
  }
  for (let id = 1; id <= frames.nodes; ++id) {
    const node = nodeAt(step, id);
    const before = step > 0 ? nodeAt(step - 1, id) : node;
    const row = element(table, 'tr');
    if (frames.steps[step].touched.includes(id)) row.classList.add('touched');
    element(row, 'td', '', id);
    if (!node.up) {
      row.classList.add('down');
      element(row, 'td', before.up ? 'new' : '', 'down').colSpan =
          2 + ofLog.length;
      continue;
    }
    const role = element(row, 'td', before.role !== node.role ? 'new' : '');
    const pill = element(role, 'span', `role ${node.role}`, node.role);
    pill.style.setProperty('--hue', hueOf(node.term));
    const show = (name, text) => {
      element(row, 'td', before[name] !== node[name] ? 'new' : '', text);
    };
    show('term', node.term);
    if (frames.logsUnknown) continue;
    show('vote', node.vote || '–');
    show('lead', node.lead || '–');
    show('commit', node.commit);
    show('applied', node.applied);
    const compacted = node.last ? `…${node.last}` : '–';
    const isEmpty = node.last < node.first;
    show('last', isEmpty ? compacted : range(node.first, node.last));
  }
}

function showConfigurations(step) {
  const by = new Map();
  for (let id = 1; id <= frames.nodes; ++id) {
    const node = nodeAt(step, id);
    if (!node.up) continue;
    if (!by.has(node.configuration)) by.set(node.configuration, []);
    by.get(node.configuration).push(id);
  }
  if (!by.size) return;
  const shown = part('configuration', 'Configuration');
  for (const [configuration, ids] of by) {
    const who = by.size === 1 ?
        'all' :
        `${ids.length === 1 ? 'node' : 'nodes'} ${ids.join(', ')}`;
    element(
        shown, 'p', 'configuration',
        `${who}: ${configuration === 'voters=()' ? 'none' : configuration}`);
  }
}

function showCuts(step) {
  const cut = frames.steps[step].cut;
  if (!cut) return;
  element(part('cuts', 'Cut links'), 'p', 'configuration',
          cut.map(([from, to]) => `${from}→${to}`).join('  '));
}

// Who looks at the logs, say, while he steps, goes on doing so.
function placeInPanel() {
  const seen = [...panel.querySelectorAll('section')].find(
      one => one.offsetTop + one.offsetHeight > panel.scrollTop);
  return seen && panel.scrollTop > 0 ?
      {name: seen.dataset.name, below: seen.offsetTop - panel.scrollTop} : null;
}

function returnTo(place) {
  const seen = place && panel.querySelector(`[data-name=${place.name}]`);
  if (seen) panel.scrollTop = seen.offsetTop - place.below;
}

function showPanel(step) {
  const place = placeInPanel();
  panel.replaceChildren();
  showHead(step);
  showNodes(step);
  showLogs(step);
  showConfigurations(step);
  showInner(step);
  showMessages(step);
  showClients(step);
  showCuts(step);
  const run = part('run', 'Run');
  run.className = 'narrow-only';
  element(
      run, 'p', 'configuration', document.getElementById('setup').textContent);
  panel.scrollTop = 0;
  // What fell is said at the top.
  if (!panel.querySelector('#evidence')) returnTo(place);
}
