// The search through all events, lost messages, lines of the story and logs.

import { part, refill } from '../dom.js';
import { lineItem, remark } from './lines.js';
import { logLines } from './story.js';
import { view } from './view.js';

/** The greatest number of matches that are listed. */
const MOST_MATCHES = 200;

/** Lists the lines that contain all words of the query. Of many it lists the last ones up to the selected event. */
export function drawMatches() {
  const { run } = view;
  const query = /** @type {HTMLInputElement} */ (part('search')).value.toLowerCase().match(/\S+/g);
  part('matches').hidden = !query;
  if (!query) return;
  const lines = [
    ...run.recording.events.at.map((at, i) => ({ at, event: i + 1, text: run.textOf(i + 1) })),
    ...run.messages
      .filter((m) => m.lost)
      .map((m) => ({ at: run.timeOf(m.sent), event: m.sent, text: run.describe(m) })),
    ...run.recording.moments.filter(({ kind }) => kind !== 'fault'),
    ...logLines(),
  ];
  const found = lines.filter(({ text }) => query.every((word) => text.toLowerCase().includes(word)));
  found.sort((a, b) => a.event - b.event);
  const start = Math.max(0, found.findLastIndex(({ event }) => event <= view.event) + 1 - MOST_MATCHES);
  const shown = found.slice(start, start + MOST_MATCHES);
  const count = `Matches: ${found.length}${shown.length < found.length ? `, of which ${shown.length} are listed` : ''}`;
  refill(part('matches'), ...remark(count), ...shown.map(lineItem));
}
