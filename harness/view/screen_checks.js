// Questions to a page of any size and theme. Each returns what is wrong.

const nameOf = one => one.id ? `#${one.id}` :
    `${one.localName}.${one.getAttribute('class') || ''} ` +
    `"${one.textContent.trim().slice(0, 20)}"`;
const shown = one => one.checkVisibility() &&
    one.getBoundingClientRect().width > 0;
const all = selector => [...document.querySelectorAll(selector)].filter(shown);

// What reaches out of the window, or out of a part that does not scroll.
function tooWide() {
  const parts = [document.documentElement, document.body,
                 ...all('header, main, footer, #panel, #diagram, #player')];
  const wide = parts.filter(one => one.scrollWidth > one.clientWidth + 1);
  const outside = all('button, select, input, h1, h2, .story, .lane').filter(
      one => one.getBoundingClientRect().left < 0 ||
             one.getBoundingClientRect().right > innerWidth + 0.5);
  return [...wide, ...outside].map(nameOf);
}

// What stands behind something else, in the middle or at a corner.
function hidden() {
  const panel = document.getElementById('panel').getBoundingClientRect();
  const inSight = one => {
    const {top, bottom} = one.getBoundingClientRect();
    return !one.closest('#panel') || top >= panel.top && bottom <= panel.bottom;
  };
  const covered = one => {
    const {left, right, top, bottom} = one.getBoundingClientRect();
    const places = [[(left + right) / 2, (top + bottom) / 2]];
    for (const x of [left + 4, right - 4]) {
      for (const y of [top + 4, bottom - 4]) places.push([x, y]);
    }
    return places.some(([x, y]) => {
      const top = document.elementFromPoint(x, y);
      return !top || !one.contains(top) && !top.contains(one);
    });
  };
  return all('button, select, input, code, h1, #setup, .lane, .row.chosen, ' +
             'h2, .action, .story, #evidence, .nodes td, #families span')
      .filter(one => inSight(one) && covered(one)).map(nameOf);
}

// Explanations that overflow their row, and headings that are clipped.
function clippedTexts() {
  const overflowing = all('.told').filter(
      text => text.scrollHeight > text.parentElement.clientHeight);
  const clipped = all('.told, h1, #setup, #fall, #outside')
                      .filter(
                          text => text.scrollWidth > text.clientWidth + 1 ||
                              text.scrollHeight > text.clientHeight + 1);
  return [...overflowing, ...clipped].map(nameOf);
}

// What a finger would miss.
function tooSmall() {
  const small = (selector, width, height) => all(selector).filter(one => {
    const place = one.getBoundingClientRect();
    return place.width < width || place.height < height;
  });
  return [...small('button, select, input', 44, 44),
          ...small('.row, summary', 44, 24)].map(nameOf);
}

// Any colour that CSS knows, as red, green, blue and opacity.
const canvas = document.createElement('canvas').getContext(
    '2d', {willReadFrequently: true});
function channels(colour) {
  canvas.clearRect(0, 0, 1, 1);
  canvas.fillStyle = colour;
  canvas.fillRect(0, 0, 1, 1);
  const [red, green, blue, opacity] = canvas.getImageData(0, 0, 1, 1).data;
  return [red, green, blue, opacity / 255];
}

const over = ([r, g, b, a], [R, G, B]) =>
    [r * a + R * (1 - a), g * a + G * (1 - a), b * a + B * (1 - a), 1];

// As WCAG 2 defines it.
function contrast(one, other) {
  const luminance = colour => {
    const [r, g, b] = colour.slice(0, 3).map(channel => {
      const share = channel / 255;
      return share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4;
    });
    return 0.2126 * r + 0.7152 * g + 0.0722 * b;
  };
  const [low, high] = [luminance(one), luminance(other)].sort((a, b) => a - b);
  return (high + 0.05) / (low + 0.05);
}

// What is behind a text: the grounds of all that it stands in, or the plate of
// a label.
function groundOf(one) {
  const plate = one.localName === 'text' &&
      one.parentElement.querySelector('rect, circle');
  if (plate) return channels(getComputedStyle(plate).fill);
  const grounds = [];
  for (let at = one; at; at = at.parentElement) {
    grounds.push(channels(getComputedStyle(at).backgroundColor));
  }
  return grounds.reduceRight((below, ground) => over(ground, below),
                             [255, 255, 255, 1]);
}

// Texts with a contrast below `least`, and how many there were.
function faintTexts(least) {
  const texts = all('body *').filter(
      one => [...one.childNodes].some(
          node => node.nodeType === Node.TEXT_NODE && node.data.trim()));
  const wrong = new Set();
  const look = (one, colour, what) => {
    const ground = groundOf(one);
    const is = contrast(over(channels(colour), ground), ground);
    if (is < least) wrong.add(`${what}: ${is.toFixed(2)}`);
  };
  for (const one of texts) {
    const style = getComputedStyle(one);
    look(one, one.localName === 'text' ? style.fill : style.color, nameOf(one));
  }
  const search = document.getElementById('search');
  look(search, getComputedStyle(search, '::placeholder').color, 'placeholder');
  return {count: texts.length, wrong: [...wrong]};
}

// The colours of terms and of kinds of messages, on each ground that they are
// drawn on.
function faintColours(least) {
  const style = getComputedStyle(document.documentElement);
  const value = name => channels(style.getPropertyValue(name).trim());
  const names = [...Array(9).keys()].map(term => `--t${term}`);
  names.push(...Object.keys(FAMILIES).map(family => `--${family}`));
  const wrong = [];
  for (const name of names) {
    for (const ground of ['--ground', '--raised', '--chosen', '--bad-ground']) {
      const is = contrast(value(name), value(ground));
      if (is < least) wrong.push(`${name} on ${ground}: ${is.toFixed(2)}`);
    }
  }
  return wrong;
}

// Labels that something was drawn over, or that reach out of their plates.
function struckLabels() {
  const labels = [...document.querySelectorAll('#drawing .label')];
  const group = labels[0].parentElement;
  if (group.nextElementSibling) return ['something is drawn after the labels'];
  const wrong = [];
  labels.forEach((label, order) => {
    const text = label.querySelector('text').getBoundingClientRect();
    const plate = label.querySelector('rect').getBoundingClientRect();
    if (text.left < plate.left - 0.5 || text.right > plate.right + 0.5) {
      wrong.push(`${label.textContent} is wider than its plate`);
    }
    for (const later of labels.slice(order + 1)) {
      const other = later.querySelector('rect').getBoundingClientRect();
      // Letters are lower than their boxes.
      if (other.left < text.right && other.right > text.left &&
          other.top < text.bottom - 3 && other.bottom > text.top + 3) {
        wrong.push(`${later.textContent} covers ${label.textContent}`);
      }
    }
  });
  return wrong;
}
