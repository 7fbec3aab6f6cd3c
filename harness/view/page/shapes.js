// Shapes: what the drawing and its legend are made of.

function shape(parent, kind, attributes, text) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', kind);
  for (const [name, value] of Object.entries(attributes)) {
    element.setAttribute(name, value);
  }
  if (text !== undefined) element.textContent = text;
  parent.appendChild(element);
  return element;
}

function addDefinitions(parent) {
  const definitions = shape(parent, 'defs', {});
  const hatch = shape(definitions, 'pattern', {
    id: 'hatch', width: 7, height: 7, patternUnits: 'userSpaceOnUse',
    patternTransform: 'rotate(45)'});
  shape(hatch, 'rect', {width: 7, height: 7, fill: 'var(--shade)'});
  shape(hatch, 'rect', {width: 2, height: 7, fill: 'var(--shade)'});
}

function cross(parent, x, y, colour) {
  shape(parent, 'path', {
    d: `M${x - 4} ${y - 4}l8 8m0 -8l-8 8`, stroke: colour, 'stroke-width': 2,
    fill: 'none'});
}

// The head of an arrow that comes from (fromX, fromY); an answer's is open.
function head(parent, x, y, fromX, fromY, colour, open = false) {
  const angle = Math.atan2(y - fromY, x - fromX) * 180 / Math.PI;
  shape(parent, 'path', {
    d: 'M0 0L-9 -4L-9 4Z', fill: open ? 'var(--ground)' : colour,
    stroke: colour, 'stroke-width': open ? 1.3 : 0,
    transform: `translate(${x} ${y}) rotate(${angle})`});
}

// A disk, crossed out.
function wipedDisk(parent, x, y) {
  const group = shape(parent, 'g', {
    class: 'wiped',
    stroke: 'var(--bad)',
    'stroke-width': 1.5,
    fill: 'var(--ground)',
    transform: `translate(${x} ${y})`
  });
  shape(group, 'path', {d: 'M-7 -6v12a7 2.5 0 0 0 14 0v-12'});
  shape(group, 'ellipse', {cx: 0, cy: -6, rx: 7, ry: 2.5});
  shape(group, 'path', {d: 'M-3 -1l6 6m0 -6l-6 6'});
}

function ring(parent, x, y, r, colour) {
  shape(parent, 'circle', {cx: x, cy: y, r, fill: 'var(--ground)',
                           stroke: colour, 'stroke-width': 1.5});
}
