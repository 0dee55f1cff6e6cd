import {clock, el, svg} from './dom.js';

const WIDTH = 300;
const HEIGHT = 64;
export const SPAN_MILLIS = 5 * 60_000;

/** The line is broken between points that are further apart than this. */
const GAP_MILLIS = 7_000;

/** Rounds up to 1, 2 or 5 times a power of ten. */
function roundUp(number) {
  const step = 10 ** Math.floor(Math.log10(number));
  return [1, 2, 5, 10].map((factor) => factor * step).find((limit) => limit >= number);
}

/**
 * A line chart of the last five minutes. The legend shows the latest values, or those under the
 * pointer.
 */
export class Chart {
  /**
   * @param title the chart's title
   * @param lines the series, each with a name and a function of(point) that returns its value
   * @param format formats a value with its unit
   */
  constructor(title, lines, format) {
    this.lines = lines;
    this.format = format;
    this.points = [];
    this.pointed = null;
    this.values = lines.map(() => el('dd', {}, '–'));
    this.paths = lines.map((line, i) => svg('path', {class: `line line-${i + 1}`}));
    this.cursor = svg('line', {class: 'cursor', y1: 0, y2: HEIGHT});
    this.top = el('span', {class: 'top'});
    this.when = el('span', {}, 'now');
    this.picture = svg('svg', {
      viewBox: `0 0 ${WIDTH} ${HEIGHT}`, preserveAspectRatio: 'none', 'aria-hidden': 'true',
      onpointermove: (event) => this.point(event), onpointerleave: () => this.point(null),
    }, this.paths, this.cursor);
    this.element = el('figure', {class: 'panel chart'},
      el('figcaption', {},
        el('h2', {}, title),
        el('dl', {}, lines.map((line, i) => el('div', {class: `line-${i + 1}`},
          el('dt', {}, line.name), this.values[i])))),
      el('div', {class: 'plot'}, this.top, this.picture),
      el('div', {class: 'axis'}, el('span', {}, '5 min ago'), this.when));
  }

  /** Draws the points, which are ordered oldest first and have their time in milliseconds in `at`. */
  show(points) {
    this.points = points;
    this.pointed = points.length === 0 ? null : this.pointed;
    this.draw();
    this.updateLegend();
  }

  x(time) {
    const end = this.points.at(-1).at;
    return WIDTH * (1 - (end - time) / SPAN_MILLIS);
  }

  draw() {
    const max = Math.max(...this.points.flatMap((point) => this.lines.map((line) => line.of(point))));
    const limit = max > 0 ? roundUp(max) : 1;
    this.top.textContent = max > 0 ? this.format(limit) : '';
    this.lines.forEach((line, i) => {
      let before = -Infinity;
      const path = this.points.map((point) => {
        const command = point.at - before > GAP_MILLIS ? 'M' : 'L';
        before = point.at;
        const y = (HEIGHT - 1) * (1 - line.of(point) / limit) + 0.5;
        return `${command}${this.x(point.at).toFixed(1)} ${y.toFixed(1)}`;
      });
      this.paths[i].setAttribute('d', path.join(''));
    });
  }

  point(event) {
    if (event === null || this.points.length === 0) {
      this.pointed = null;
    } else {
      const box = this.picture.getBoundingClientRect();
      const end = this.points.at(-1).at;
      this.pointed = end - SPAN_MILLIS * (1 - (event.clientX - box.left) / box.width);
    }
    this.updateLegend();
  }

  updateLegend() {
    const distance = (point) => Math.abs(point.at - this.pointed);
    const selected = this.pointed === null
      ? this.points.at(-1)
      : this.points.reduce((best, point) => distance(point) < distance(best) ? point : best);
    this.lines.forEach((line, i) => {
      this.values[i].textContent = selected ? this.format(line.of(selected)) : '–';
    });
    this.when.textContent = this.pointed === null ? 'now' : clock(selected.at);
    const x = this.pointed === null ? -1 : this.x(selected.at);
    this.cursor.setAttribute('x1', x);
    this.cursor.setAttribute('x2', x);
  }
}
