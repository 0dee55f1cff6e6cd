/** DOM and formatting functions. Content is always inserted as text, never as markup. */

function add(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith('on')) {
      element.addEventListener(name.slice(2), value);
    } else if (value === true) {
      element.setAttribute(name, '');
    } else if (value !== false && value !== null && value !== undefined) {
      element.setAttribute(name, value);
    }
  }
  element.append(...children.flat().filter((child) => child !== null));
  return element;
}

export function el(tag, attributes = {}, ...children) {
  return add(document.createElement(tag), attributes, children);
}

export function svg(tag, attributes = {}, ...children) {
  return add(document.createElementNS('http://www.w3.org/2000/svg', tag), attributes, children);
}

export const byId = (id) => document.getElementById(id);

/** Marks a link as the current one, for both styling and screen readers. */
export function markCurrent(link, isCurrent) {
  if (isCurrent) {
    link.setAttribute('aria-current', 'true');
  } else {
    link.removeAttribute('aria-current');
  }
}

/** Creates a table. A cell is text, an element, or an array of those. */
export function table(heads, rows) {
  return el('table', {},
    el('thead', {}, el('tr', {}, heads.map((head) => el('th', {scope: 'col'}, head)))),
    el('tbody', {}, rows.map((cells) => el('tr', {}, cells.map((cell) => el('td', {}, cell))))));
}

/** Replaces the children only if they differ, to preserve the scroll position and selection. */
export function replace(parent, ...children) {
  const next = el('div', {}, ...children);
  if (parent.innerHTML !== next.innerHTML) {
    parent.replaceChildren(...next.childNodes);
  }
}

/** Asks before something that cannot be undone, and returns whether the user has agreed. */
export function confirm(question, verb) {
  return new Promise((resolve) => {
    const dialog = el('dialog', {onclose: () => {
      dialog.remove();
      resolve(dialog.returnValue === verb);
    }},
    el('p', {}, question),
    el('p', {class: 'row'},
      el('button', {type: 'button', class: 'danger', onclick: () => dialog.close(verb)}, verb),
      el('button', {type: 'button', autofocus: true, onclick: () => dialog.close()}, 'Cancel')));
    document.body.append(dialog);
    dialog.showModal();
  });
}

const COMPACT = new Intl.NumberFormat('en', {notation: 'compact', maximumSignificantDigits: 3});

/** Formats a number with three significant digits, such as 12.3K. */
export function count(number) {
  return COMPACT.format(number);
}

export function bytes(number) {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let unit = 0;
  let left = number;
  while (left >= 1024 && unit < units.length - 1) {
    left /= 1024;
    unit++;
  }
  return `${unit === 0 ? left : left.toFixed(left < 10 ? 1 : 0)} ${units[unit]}`;
}

/** Formats a latency, such as 1.25 ms. */
export function latency(seconds) {
  if (seconds === 0) {
    return '–';
  }
  const [number, unit] = seconds < 1e-3 ? [seconds * 1e6, 'µs']
    : seconds < 1 ? [seconds * 1e3, 'ms'] : [seconds, 's'];
  return `${number >= 100 ? Math.round(number) : Number(number.toPrecision(3))} ${unit}`;
}

/** Formats a duration, such as 2 min 5 s. */
export function duration(seconds) {
  let left = Math.max(0, Math.floor(seconds));
  const parts = [];
  for (const [size, unit] of [[86_400, 'd'], [3_600, 'h'], [60, 'min'], [1, 's']]) {
    if (left >= size) {
      parts.push(`${Math.floor(left / size)} ${unit}`);
      left %= size;
    }
  }
  return parts.slice(0, 2).join(' ') || '0 s';
}

/** Formats the time of day, such as 14:05:59. */
export const clock = (millis) => new Date(millis).toLocaleTimeString('en', {hourCycle: 'h23'});
