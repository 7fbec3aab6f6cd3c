// The messages that are sent and delivered inside a coarse step. They are
// stacked in its row, above its badges, in the order of their arrival.

const INNER_PITCH = 15;

// The height that they add to the step's row.
function heightOfInner(step) {
  return (frames.steps[step].inner || []).length * INNER_PITCH;
}

function drawInner(parent, labels, step) {
  (frames.steps[step].inner || []).forEach((message, order) => {
    const side = Math.sign(message.to - message.from);
    const y = rowTop(step) - scroll.scrollTop + (order + 1) * INNER_PITCH;
    const line = {
      x1: laneX(message.from) + side * 5,
      y1: y - 3,
      x2: laneX(message.to) - side * 7,
      y2: y + 3
    };
    const family = familyOf(message);
    const colour = `var(--${family})`;
    const group = shape(parent, 'g', {class: 'inner'});
    shape(group, 'title', {}, message.phrase);
    shape(group, 'line', {
      ...line,
      stroke: colour,
      'stroke-width': isAnswer(message) ? 1.1 : 1.6,
      'stroke-dasharray': FAMILIES[family].dashes
    });
    head(group, line.x2, line.y2, line.x1, line.y1, colour, isAnswer(message));
    if (!hasBadges()) return;
    labels.addOnLine(
        message.label, line, [0.35, 0.25, 0.65], colour, 'inner-label');
  });
}

function showInner(step) {
  const inner = frames.steps[step].inner;
  if (!inner) return;
  const shown = part('inner', `Inside this step (${inner.length})`);
  element(shown, 'p', 'note', 'The last message of each type on each link.');
  const list = element(shown, 'ul', 'messages');
  for (const message of inner) {
    showMessage(list, {...message, family: familyOf(message)}, step);
  }
}
