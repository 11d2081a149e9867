// The run in words: the events that led to the violation, the story, the logs of programs, and a passing run.

import { part, refill } from '../dom.js';
import { fillSection } from './heading.js';
import { lineItem, lineItems, remark, scrollToEvent } from './lines.js';
import { view } from './view.js';

/** @import { Line } from './recording.js' */

/** The number of lines that a comparison shows of each run. */
const COMPARED = 12;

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
  const { needed, loop = [], summary, moments } = run.recording;
  fillSection('needed', [...needed.map(lineItem), ...remark(summary)]);
  fillSection('loop', loop.map(lineItem));
  fillSection('story', lineItems(moments, event));
  fillSection('logs', lineItems(logLines(), event));
  for (const id of ['needed', 'story', 'logs']) {
    for (const link of part(id).querySelectorAll(`[data-event="${event}"]`)) link.setAttribute('aria-current', 'true');
    scrollToEvent(part(id), event);
  }
}

/**
 * Writes the stories of this run and of another side by side, from their first difference.
 * @param {string} title
 * @param {Line[]} [other]
 */
export function drawComparison(title, other) {
  part('comparison').hidden = !other;
  if (!other) return;
  const { moments } = view.run.recording;
  const differs = moments.findIndex(({ at, text }, i) => at !== other[i]?.at || text !== other[i].text);
  const start = differs < 0 ? moments.length : differs;
  part('otherTitle').textContent = title;
  refill(part('thisRun'), ...moments.slice(start, start + COMPARED).map(lineItem));
  refill(part('otherRun'), ...other.slice(start, start + COMPARED).map((line) => lineItem({ ...line, event: 0 })));
}
