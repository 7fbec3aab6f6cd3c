// Row heights. A row is at least ROW pixels high and grows to fit its
// explanation. Only visible rows exist as elements, so heights are computed
// from the widths of the words.

// These follow `.row .told` in drawing.css.
const TEXT_FONT_SIZE = 12;
const TEXT_LINE_HEIGHT = 15;
const TEXT_RIGHT_MARGIN = 12;
const ROW_PADDING = 10;

// The offset of each step's row from the top, then the end of the last row.
let rowTops = [];

const textRuler = document.createElement('canvas').getContext('2d');
const wordWidths = new Map();

// `style` is a CSS font style or weight.
function wordWidth(word, style) {
  const key = `${style} ${word}`;
  if (!wordWidths.has(key)) {
    const family = getComputedStyle(texts).fontFamily;
    textRuler.font = `${style} ${TEXT_FONT_SIZE}px ${family}`;
    wordWidths.set(key, textRuler.measureText(word).width);
  }
  return wordWidths.get(key);
}

function countLines(text, style, width) {
  const space = wordWidth(' ', style);
  let lines = 1;
  let used = 0;
  for (const word of text.split(' ')) {
    const needed = wordWidth(word, style);
    if (used > 0 && used + needed > width) {
      ++lines;
      used = 0;
    }
    // A word that is wider than the column breaks anywhere.
    for (used += needed; used > width; used -= width) ++lines;
    used += space;
  }
  return lines;
}

function violationPrefix() {
  const {stored, invariant} = frames.violation;
  return `${stored ? '✓' : '✗'} ${invariant}: `;
}

// `width` is the width of the column of explanations; 0 if it is hidden.
function measureRows(width) {
  // The margin covers rounding differences between the canvas and the layout.
  const usable = width - TEXT_RIGHT_MARGIN - 4;
  rowTops = [0];
  frames.steps.forEach((step, number) => {
    const violates = frames.violation?.step === number;
    const text = violates ? violationPrefix() + step.story : step.story;
    const style = violates ? 'bold' : step.noOp ? 'italic' : 'normal';
    const lines = width ? countLines(text, style, usable) : 0;
    rowTops.push(
        rowTops[number] +
        Math.max(
            ROW + heightOfInner(number),
            lines * TEXT_LINE_HEIGHT + ROW_PADDING));
  });
}

// Steps after the last one count as rows of the minimum height.
function rowTop(step) {
  return rowTops[step] ?? rowTops.at(-1) + (step - last - 1) * ROW;
}

function rowHeight(step) {
  return rowTop(step + 1) - rowTop(step);
}

// The step whose row contains the offset `y`, or the nearest step.
function stepAt(y) {
  let low = 0;
  let high = last;
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (rowTops[middle] <= y)
      low = middle;
    else
      high = middle - 1;
  }
  return low;
}
