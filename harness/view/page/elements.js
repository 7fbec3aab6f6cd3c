// Elements: how the parts of the page are made.

function element(parent, kind, className, text) {
  const made = document.createElement(kind);
  if (className) made.className = className;
  if (text !== undefined) made.textContent = text;
  parent.appendChild(made);
  return made;
}

function linkTo(parent, step, text = `step ${numberOf(step)}`, index = null) {
  const link = element(parent, 'a', 'to', text);
  link.href = `#${numberOf(step)}`;
  link.addEventListener('click', event => {
    event.preventDefault();
    follow(step, index);
  });
}
