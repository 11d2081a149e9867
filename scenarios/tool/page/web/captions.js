// The texts of the timeline, and their places. Each text is measured, since fonts differ widely, and none may cover
// another. All lengths are in sixteenths of a rem.

import { part } from './dom.js';

/**
 * @typedef {{x: number, text: string}} Mark an event, at its place on the axis
 * @typedef {{x: number, left: number, row: number, text: string}} Caption the text of the marks at x; row 0 is on top
 */

/** The least distance between two texts. */
export const SPACING = 8;

const ruler = /** @type {CanvasRenderingContext2D} */ (document.createElement('canvas').getContext('2d'));

/** Makes lengthOf use the current font of the timeline, and returns that font. */
export function readFont() {
  const { fontSize, fontFamily } = getComputedStyle(part('ribbon'));
  ruler.font = `${fontSize} ${fontFamily}`;
  ruler.textRendering = 'geometricPrecision'; // as in style.css
  return ruler.font;
}

/** @param {string} text */
export const lengthOf = (text) => ruler.measureText(text).width;

/** Returns the first of some texts that fits, or "". @param {string[]} texts @param {number} room */
export const firstFitting = (texts, room) => texts.find((text) => lengthOf(text) <= room) ?? '';

/** Returns as many words of a text as fit. @param {string} text @param {number} room */
function shortened(text, room) {
  const beginnings = [...text.matchAll(/,? /g)].map(({ index }) => `${text.slice(0, index)}…`);
  return firstFitting([text, ...beginnings.reverse()], room);
}

/** Joins the texts of marks. "n1 crashes, n2 crashes" becomes "n1, n2 crash". @param {Mark[]} marks */
const joined = (marks) =>
  [...new Set(marks.map(({ text }) => text))]
    .join(', ')
    .replace(
      /n\d( (crash|restart|pause|resume)e?s)(?:, n\d\1)+/g,
      (all, singular, plural) => `${all.replaceAll(singular, '')} ${plural}`,
    );

/**
 * Joins the marks that are at almost the same place. With one row, it joins all whose texts would touch.
 * @param {Mark[]} marks
 * @param {number} rows
 * @returns {Mark[]}
 */
function merged(marks, rows) {
  /** @type {Mark[][]} */
  const groups = [];
  for (const mark of marks) {
    const last = groups.at(-1);
    if (last && mark.x < last[0].x + (rows > 1 ? 2 : lengthOf(joined(last)) + SPACING)) last.push(mark);
    else groups.push([mark]);
  }
  return groups.map((group) => ({ x: group[0].x, text: joined(group) }));
}

/**
 * Places the texts of marks. A text stands below all earlier ones that reach it, so that the line from it down to the
 * axis crosses none. If no row is left, the previous text is shortened.
 *
 *   | n3 crashes                | n3 restarts
 *   |    | n1, n2 crash         |
 *
 * @param {Mark[]} marks from left to right
 * @param {number} width
 * @param {number} rows the greatest number of rows
 * @returns {Caption[]}
 */
export function placeCaptions(marks, width, rows) {
  const indent = rows > 1 ? 4 : 0;
  /** @type {Caption[]} */
  const captions = [];
  const endOf = (/** @type {Caption} */ { left, text }) => left + lengthOf(text) + SPACING;
  const reaching = (/** @type {number} */ x) => captions.filter((caption) => x < endOf(caption));

  for (const { x, text } of merged(marks, rows)) {
    for (const earlier of reaching(x).filter(({ row }) => row === rows - 1)) {
      earlier.text = shortened(earlier.text, x - SPACING - earlier.left);
    }
    const row = Math.min(rows - 1, Math.max(0, ...reaching(x).map((earlier) => earlier.row + 1)));

    // Near the end of the run, a text may have more room on the left of its line.
    const after = shortened(text, width - x - indent);
    const obstacles = captions.filter((earlier) => earlier.row <= row);
    const taken = Math.max(0, ...obstacles.map((earlier) => Math.max(earlier.x, endOf(earlier))));
    const before = rows > 1 ? shortened(text, x - indent - taken) : '';
    if (before.length > after.length) captions.push({ x, left: x - indent - lengthOf(before), row, text: before });
    else captions.push({ x, left: x + indent, row, text: after });
  }
  return captions;
}
