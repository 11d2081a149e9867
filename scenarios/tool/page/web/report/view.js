// The view: the run, the visible part of its axis, and the selected event. Each change is drawn before it returns.

import { Run } from './run.js';
import { Scene } from './scene.js';

/** @import { Recording } from './recording.js' */
/** @import { Filter } from './scene.js' */

/** Widths on the axis: the least that can be shown, the most at which messages are still readable, and a margin. */
const [NARROWEST, READABLE, MARGIN] = [6, 70, 4];

/** The share of a run within which its faults count as early, and the factor by which the view then exceeds them. */
const [EARLY, AFTERMATH] = [0.25, 1.25];

/**
 * @typedef {object} View
 * @property {Run} run
 * @property {Scene} scene
 * @property {Filter} filter
 * @property {number} from the place on the axis at the left edge of the diagram
 * @property {number} to
 * @property {number} event the selected event, or 0
 */

/** The current view. It is complete after the first call of look. */
export const view = /** @type {View} */ ({});

/** @type {(changed: Partial<View>) => void} */
let redraw = () => {};

/** Sets the function that is called with each change. @param {typeof redraw} listener */
export function watch(listener) {
  redraw = listener;
}

/** @param {Partial<View>} values */
function change(values) {
  Object.assign(view, values);
  redraw(values);
}

/**
 * Returns the edges for a part of the axis, moved into the run.
 * @param {Scene} scene
 * @param {number} from
 * @param {number} to
 */
function edges(scene, from, to) {
  const end = scene.length + MARGIN;
  const width = Math.min(Math.max(to - from, NARROWEST), end);
  const start = Math.min(Math.max(from, 0), end - width);
  return { from: start, to: start + width };
}

/**
 * Returns the place up to which a run without a violation is shown at first. That is its end, unless most of the run
 * follows its last fault and election. With ZooKeeper's defaults, for example, the final checks take 800 s.
 * @param {Scene} scene
 */
function endOfInterest(scene) {
  const { moments } = scene.run.recording;
  const last = moments.findLast(({ kind }) => kind === 'fault' || kind === 'lead');
  if (!last || !moments.some(({ kind, at }) => kind === 'fault' && at > 0)) return Infinity;
  const place = scene.placeOf(last.event);
  return place < scene.length * EARLY ? place * AFTERMATH : Infinity;
}

/** Returns the edges that show the violation and its cause, or else the faults. @param {Scene} scene */
function opening(scene) {
  if (!scene.run.violation) return edges(scene, 0, endOfInterest(scene));
  if (scene.toScale) return edges(scene, 0, scene.placeOf(scene.run.violation.event) * AFTERMATH);
  const to = scene.placeOf(Math.max(...scene.chain)) + MARGIN;
  return edges(scene, Math.min(scene.placeOf(Math.min(...scene.chain)) - MARGIN, to - READABLE / 2), to);
}

/**
 * Returns the edges that show the surroundings of an event.
 * @param {Scene} scene
 * @param {number} event
 */
function around(scene, event) {
  return edges(scene, scene.placeOf(event) - READABLE * 0.7, scene.placeOf(event) + READABLE * 0.3);
}

/** Shows a recording at the causes of its violation, or else to scale. @param {Recording} recording */
export function look(recording) {
  const run = new Run(recording);
  const filter = { narrow: run.needed.size > 0, toScale: !run.needed.size, hidden: new Set() };
  const scene = new Scene(run, filter);
  change({ run, scene, filter, event: run.violation?.event ?? 0, ...opening(scene) });
}

/** Draws other messages, around the selected event. @param {Filter} filter */
export function setFilter(filter) {
  const scene = new Scene(view.run, filter);
  change({ scene, filter, ...(view.event ? around(scene, view.event) : opening(scene)) });
}

/**
 * Shows a part of the axis.
 * @param {number} from
 * @param {number} to
 */
export function span(from, to) {
  change(edges(view.scene, from, to));
}

/** Zooms by a factor around a share of the width. @param {number} factor */
export function zoom(factor, share = 0.5) {
  const width = (view.to - view.from) * factor;
  const fixed = view.from + share * (view.to - view.from);
  span(fixed - share * width, fixed + (1 - share) * width);
}

/** Moves by a share of the width. @param {number} share */
export function pan(share) {
  const distance = share * (view.to - view.from);
  span(view.from + distance, view.to + distance);
}

/** Selects an event, and makes it and its message visible. It ignores other numbers. @param {number} event */
export function choose(event) {
  const { run, scene, filter } = view;
  if (!Number.isInteger(event) || event < 1 || event > run.count) return;
  view.event = event;
  const node = run.nodeOf(event);
  const isLeftOut = (run.causeOf(event) && !scene.anchors.includes(event)) || (node && !scene.lanes.includes(node));
  if (filter.narrow && isLeftOut) setFilter({ ...filter, narrow: false });
  const place = view.scene.placeOf(event);
  const visible = place >= view.from && place <= view.to && view.to - view.from < 4 * READABLE;
  change({ event, ...(visible ? {} : around(view.scene, event)) });
}
