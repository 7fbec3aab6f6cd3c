// What is under way: messages and calls of clients.

function showMessage(list, message, step) {
  const item = element(list, 'li');
  const link = element(item, 'span', 'link', `${message.from}→${message.to}`);
  link.style.color = `var(--${message.family})`;
  item.append(`${message.phrase} `);
  const parts = [message.type, `term ${message.term}`];
  if (message.index && !message.chunk) parts.push(`index ${message.index}`);
  if (message.logTerm) parts.push(`log term ${message.logTerm}`);
  if (message.commit) parts.push(`commit ${message.commit}`);
  if (message.reject) parts.push('reject');
  if (message.copyOf !== undefined) parts.push('duplicate');
  const small = element(item, 'small', '', `${parts.join(', ')}; `);
  if (message.sent !== step) {
    small.append('sent in ');
    linkTo(small, message.sent);
    small.append('; ');
  }
  small.append(message.fate);
  if (message.ended && message.ended !== step) {
    small.append(' in ');
    linkTo(small, message.ended);
  }
}

function showMessages(step) {
  const here = frames.steps[step];
  const lists = [
    [
      'Arrived or lost',
      here.ended.filter(m => frames.messages[m].sent !== step)
    ],
    ['Sent', here.sent]
  ];
  for (const [title, positions] of lists) {
    if (!positions.length) continue;
    const shown = part(
        title.split(' ')[0].toLowerCase(), `${title} (${positions.length})`);
    const list = element(shown, 'ul', 'messages');
    for (const position of positions.slice(0, 100)) {
      showMessage(list, frames.messages[position], step);
    }
  }
  const known = here.sent.filter(m => frames.messages[m].ended === step).length;
  if ((here.lost || 0) > known) {
    element(panel, 'p', 'note', `${here.lost} messages were lost when sent.`);
  }
  const flying = inFlight(step);
  if (!flying.length) return;
  const more = element(panel, 'details');
  more.open = showMessages.open || false;
  more.addEventListener('toggle', () => { showMessages.open = more.open; });
  element(more, 'summary', '', `In flight (${flying.length})`);
  const list = element(more, 'ul', 'messages');
  for (const message of flying.slice(0, 200)) showMessage(list, message, step);
}

function showClients(step) {
  const rows = [];
  for (const call of frames.calls) {
    if (call.called > step) break;
    const done = call.answered && call.answered <= step;
    const gone = call.left && call.left <= step;
    if (done && call.answered !== step || gone && call.left !== step) continue;
    rows.push([
      call,
      done ? `response: ${call.answer}` :
          gone ? 'abandoned' :
                 `sent in `
    ]);
  }
  if (!rows.length) return;
  const list = element(part('clients', 'Clients'), 'ul', 'messages');
  for (const [call, what] of rows) {
    const item = element(list, 'li');
    element(item, 'span', 'link', `client ${call.client}`);
    item.append(`${call.text} `);
    const small = element(item, 'small', '', what);
    if (what === 'sent in ') linkTo(small, call.called);
  }
}
