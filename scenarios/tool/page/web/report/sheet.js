// The sheet: the coordinates of one drawing of the diagram, its shapes, and labels that do not overlap.

import { view } from './view.js';

/** The room for the names of the lanes, and for the axis and the faults above them, in pixels. */
export const [LEFT, TOP] = [52, 60];

/** The size of a character of a label, in pixels. Labels have a monospaced font. */
const [LETTER, LINE] = [6.65, 13];

/** The least distance between two labels on a line, in pixels. */
const SPACING = 5;

/** @typedef {{left: number, right: number, top: number, bottom: number}} Box */
/** @typedef {[x1: number, y1: number, x2: number, y2: number]} Stroke */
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

/**
 * Reports whether two boxes are too close for both to be read.
 * @param {Box} a
 * @param {Box} b
 */
const collide = (a, b) =>
  a.left < b.right + SPACING && b.left < a.right + SPACING && a.top < b.bottom && b.top < a.bottom;

/**
 * Reports whether a straight line passes through a box.
 * @param {Stroke} stroke
 * @param {Box} box
 */
function crosses([x1, y1, x2, y2], box) {
  const top = Math.max(box.top, Math.min(y1, y2));
  const bottom = Math.min(box.bottom, Math.max(y1, y2));
  if (top > bottom) return false;
  // These are the ends of the part of the line that is at the height of the box.
  const ends = y1 === y2 ? [x1, x2] : [top, bottom].map((y) => x1 + ((x2 - x1) * (y - y1)) / (y2 - y1));
  return Math.min(...ends) <= box.right + 1 && Math.max(...ends) >= box.left - 1;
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
    /** The room that labels and numbers have taken. @type {Box[]} */
    this.taken = [];
    /** The lines that no further label may cover, such as arrows and the walls of partitions. @type {Stroke[]} */
    this.strokes = [];
  }

  /** @param {number} event */
  x(event) {
    return this.xOfPlace(view.scene.placeOf(event));
  }

  /** @param {number} place */
  xOfPlace(place) {
    return LEFT + ((place - view.from) / (view.to - view.from)) * (this.width - LEFT);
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
    for (const [anchor, y, share = 0] of spots) {
      const x = anchor - share * width;
      const box = { left: x, right: x + width, top: y - LINE / 2, bottom: y + LINE / 2 };
      if (box.left < LEFT || box.right > this.width || box.bottom > this.height) continue;
      if (this.taken.some((other) => collide(box, other)) || this.strokes.some((s) => crosses(s, box))) continue;
      this.taken.push(box);
      this.labels.append(shape('text', { x, y, class: style }, shown));
      return true;
    }
    return false;
  }
}
