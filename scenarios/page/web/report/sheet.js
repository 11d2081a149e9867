// The sheet: the coordinates of one drawing of the diagram, its shapes, and labels that do not overlap.

import { view } from './view.js';

/** The room for the names of the lanes, and for the axis and the faults above them, in pixels. */
export const [LEFT, TOP] = [52, 60];

/** The size of a character of a label, in pixels. Labels have a monospaced font. */
const [LETTER, LINE] = [6.65, 13];

/** @typedef {Record<string, string|number>} Attributes */

/**
 * Makes an SVG element. Strings become text, never markup.
 * @param {string} tag
 * @param {Attributes} attributes
 * @param {(Node|string)[]} children
 */
export function shape(tag, attributes, ...children) {
  const element = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, String(value));
  element.append(...children);
  return element;
}

export class Sheet {
  /**
   * @param {number} width
   * @param {number} lane the height of a lane
   */
  constructor(width, lane) {
    this.width = width;
    this.lane = lane;
    this.height = TOP + lane * view.scene.lanes.length;
    this.shapes = shape('g', {});
    this.labels = shape('g', {});
    /** The room that is taken: the left and the right end, and the middle height. @type {number[][]} */
    this.taken = [];
    /** The same for the walls of partitions, which only captions cover. @type {number[][]} */
    this.walls = [];
  }

  /** @param {number} event */
  x(event) {
    return LEFT + ((view.scene.placeOf(event) - view.from) / (view.to - view.from)) * (this.width - LEFT);
  }

  /** Returns the height of the lane of a node, or of the faults for 0. @param {number} node */
  y(node) {
    return node ? TOP + this.lane * (view.scene.lanes.indexOf(node) + 0.5) : TOP - 26;
  }

  /**
   * Returns the visible part of a period between two events, or null.
   * @param {number} from
   * @param {number} to
   */
  extent(from, to) {
    const [x, right] = [Math.max(LEFT, this.x(from)), Math.min(this.width, this.x(to))];
    return x <= right ? { x, width: right - x } : null;
  }

  /**
   * Adds a shape with a tooltip.
   * @param {string} tag
   * @param {Attributes} attributes
   */
  add(tag, attributes, tooltip = '') {
    this.shapes.append(shape(tag, attributes, ...(tooltip ? [shape('title', {}, tooltip)] : [])));
  }

  /**
   * Adds a label at the first free spot, and reports whether there was one.
   * @param {string} text
   * @param {string} style its class
   * @param {number[][]} spots x and y, and the share of the text that is left of x
   * @param {number} room the greatest width
   */
  label(text, style, spots, room = Infinity) {
    const letters = Math.floor(Math.min(room, this.width - LEFT) / LETTER);
    if (text.length > letters && letters < 6) return false;
    const shown = text.length > letters ? `${text.slice(0, letters - 1)}…` : text;
    const width = shown.length * LETTER;
    const obstacles = style === 'caption' ? this.taken : [...this.taken, ...this.walls];
    for (const [anchor, y, share = 0] of spots) {
      const x = anchor - share * width;
      const overlaps = obstacles.some((t) => x < t[1] + 5 && x + width > t[0] - 5 && Math.abs(y - t[2]) < LINE);
      if (overlaps || x < LEFT || x + width > this.width) continue;
      this.taken.push([x, x + width, y]);
      const box = { x: x - 3, y: y - 7, width: width + 6, height: 14, rx: 3, class: style };
      if (style === 'caption') this.labels.append(shape('rect', box));
      this.labels.append(shape('text', { x, y, class: style }, shown));
      return true;
    }
    return false;
  }
}
