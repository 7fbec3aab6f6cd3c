// The drawing: only what is in sight, anew each time.

function addRow(step, chosen, found) {
  const here = frames.steps[step];
  const fall = frames.violation;
  const falls = fall && fall.step === step;
  const row = element(texts, 'div', 'row');
  row.dataset.step = step;
  row.style.top = `${rowTop(step) - scroll.scrollTop}px`;
  row.style.height = `${rowHeight(step)}px`;
  row.title = here.text ? `${here.text}\n${here.story}` : here.story;
  row.classList.toggle('chosen', step === chosen);
  row.classList.toggle('found', found.has(step));
  row.classList.toggle('idle', Boolean(here.noOp));
  row.classList.toggle('cause', Boolean(here.mark));
  if (falls) row.classList.add(fall.stored ? 'stored' : 'bad');
  element(row, 'span', 'number', numberOf(step));
  const told = element(row, 'span', 'told');
  told.style.left = `${layout.told}px`;
  if (falls) element(told, 'b', '', violationPrefix());
  told.append(here.story);
}

// `found` is the set of steps that a search found.
function draw(chosen, found) {
  const first = Math.max(0, stepAt(scroll.scrollTop) - 1);
  const end = Math.min(last, stepAt(scroll.scrollTop + layout.height) + 1);
  texts.replaceChildren();
  for (let step = first; step <= end; ++step) addRow(step, chosen, found);
  drawing.replaceChildren();
  addDefinitions(drawing);
  const lanes = shape(drawing, 'g', {});
  const lines = shape(drawing, 'g', {});
  const events = shape(drawing, 'g', {});
  const labels = new Labels(drawing);
  const messages = messagesIn(first, end).filter(
      message => lineEnd(message) >= first);
  for (let id = 1; id <= frames.nodes; ++id) {
    drawLane(lanes, id, first, end);
    labels.avoid(laneX(id), layout.height / 2, 10, layout.height, 3);
  }
  for (const message of messages) {
    drawMessage(lines, message, chosen, first, end);
  }
  for (let step = first; step <= end; ++step) {
    drawCuts(events, labels, step);
    drawEvents(events, labels, step);
    drawInner(lines, labels, step);
  }
  for (let id = 1; id <= frames.nodes; ++id) drawTerms(labels, id, first, end);
  labelMessages(labels, messages, chosen);
}
