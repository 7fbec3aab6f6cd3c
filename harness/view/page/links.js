// Links for the steps and log indexes that a text names.

const NAMED = /\b(step|index|entry) (\d+(?:[.-]\d+)?)/gi;

// The first index that the evidence names, or null. 0 is the index of no entry.
function indexAtFault() {
  const named = [...frames.violation.evidence.matchAll(NAMED)].find(
      ([, noun, number]) => noun.toLowerCase() !== 'step' && number !== '0');
  return named ? parseInt(named[2], 10) : null;
}

// The page has only the ends of long logs. Returns the latest step up to `step`
// that shows the index, or -1.
function stepWithIndex(step, index) {
  while (step >= 0 && !shownIndexes(step).includes(index)) --step;
  return step;
}

// Adds a text about `step`. Without `withIndexes`, only steps become links.
function appendLinked(parent, text, step, withIndexes) {
  let end = 0;
  for (const found of text.matchAll(NAMED)) {
    const [words, noun, number] = found;
    const index = noun.toLowerCase() === 'step' ? null : parseInt(number, 10);
    if (index !== null && !withIndexes) continue;
    const target = index === null ?
        frames.steps.findIndex(other => other.number === number) :
        stepWithIndex(step, index);
    if (target < 0) continue;
    parent.append(text.slice(end, found.index));
    linkTo(parent, target, words, index);
    end = found.index + words.length;
  }
  parent.append(text.slice(end));
}
