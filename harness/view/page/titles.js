// The head of the page: what is shown, and how it is made to happen again.

function showTitles() {
  document.title = `${frames.title} – Raftproof`;
  document.getElementById('title').textContent = frames.title;
  document.getElementById('setup').textContent =
      [frames.origin, frames.setup].filter(Boolean).join('  ·  ');
  document.getElementById('setup').title = frames.setup;
  showFaultModelNote();
  document.getElementById('replay').hidden = !frames.replay;
  document.getElementById('command').textContent = frames.replay;
  document.getElementById('copy').addEventListener('click', copyCommand);
  const fall = frames.violation;
  if (!fall) return;
  const button = document.getElementById('fall');
  button.hidden = false;
  // Commands name the last step, at which a run detects the violation.
  const steps = fall.step === last ?
      `step ${numberOf(last)}` :
      `steps ${numberOf(fall.step)}–${numberOf(last)}`;
  button.textContent = fall.stored ? `✓ ${fall.invariant} (not reproduced)` :
                                     `✗ ${fall.invariant}, ${steps}`;
  button.classList.toggle('stored', fall.stored);
  button.title = fall.evidence;
  button.addEventListener('click', () => follow(fall.step, null));
}

// The first sentence is the headline; a phone shows the rest in the panel.
function showFaultModelNote() {
  const note = frames.faultModelNote;
  if (!note) return;
  const banner = document.getElementById('outside');
  const headlineEnd = note.indexOf('.') + 1;
  banner.hidden = false;
  element(banner, 'b', '', note.slice(0, headlineEnd));
  element(banner, 'span', '', note.slice(headlineEnd));
}

// Where the browser lets no page write to the clipboard, the command is left
// selected, so that a key copies it.
async function copyCommand() {
  const command = document.getElementById('command');
  getSelection().selectAllChildren(command);
  let said = 'Selected';
  try {
    await navigator.clipboard.writeText(command.textContent);
    said = 'Copied';
  } catch {
    if (document.execCommand('copy')) said = 'Copied';
  }
  const copy = document.getElementById('copy');
  copy.textContent = said;
  setTimeout(() => { copy.textContent = 'Copy'; }, 1500);
}
