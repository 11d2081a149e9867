// The run in words: the events that led to the violation or else the story, the logs of programs, and another run.

import { part, refill } from '../dom.js';
import { fillSection } from './heading.js';
import { lineItem, lineItems, numberedItem, remark, scrollToEvent } from './lines.js';
import { view } from './view.js';

/** @import { Line } from './recording.js' */

/** The number of lines that a comparison shows of the other run. */
const COMPARED = 3;

/** Returns the log lines of the programs. Their times are cut to microseconds. @returns {Line[]} */
export function logLines() {
  const { run } = view;
  return (run.recording.logs ?? []).map(({ at, source, text }) => ({
    at,
    event: run.eventAt(at + 999),
    text: `${source}: ${text}`,
  }));
}

/** Writes the lists of lines, and marks those of the selected event. */
export function drawStory() {
  const { run, event } = view;
  const { needed, loop = [], summary, moments, timeline = [] } = run.recording;
  const isWhole = /** @type {HTMLInputElement} */ (part('everyOperation')).checked || !timeline.length;
  fillSection('needed', [...needed.map((line) => numberedItem(line, run.cause)), ...remark(summary)]);
  fillSection('loop', loop.map(lineItem));
  fillSection('story', needed.length ? [] : lineItems(isWhole ? moments : timeline, event));
  fillSection('logs', lineItems(logLines(), event));
  for (const id of ['needed', 'story', 'logs']) {
    for (const link of part(id).querySelectorAll(`[data-event="${event}"]`)) link.setAttribute('aria-current', 'true');
    scrollToEvent(part(id), event);
  }
}

/**
 * Writes another run beside the steps of this one: the first lines of its story that this one lacks.
 * @param {string} title
 * @param {{text: string, moments: Line[]}} [other]
 */
export function drawComparison(title, other) {
  part('comparison').hidden = !other;
  if (!other) return;
  const own = new Set(view.run.recording.moments.map(({ at, text }) => `${at} ${text}`));
  const lines = other.moments.filter(({ at, text }) => !own.has(`${at} ${text}`)).slice(0, COMPARED);
  part('otherTitle').textContent = title;
  part('otherText').textContent = other.text && `${other.text[0].toUpperCase()}${other.text.slice(1)}.`;
  refill(part('otherRun'), ...lines.map((line) => lineItem({ ...line, event: 0 })));
}

/** Writes the nearest passing run. If no step is a fault, the run was not shrunk, and most differences are noise. */
export function drawPassing() {
  const { recording, cause } = view.run;
  const moments = cause.some(({ fault }) => fault) ? recording.passing?.moments : [];
  drawComparison('The nearest passing run', recording.passing && { ...recording.passing, moments: moments ?? [] });
}
