// The selected event: its input and decisions, the step that sent it, and its own messages.

import { make, part, refill } from '../dom.js';
import { lineItem } from './lines.js';
import { seconds } from './run.js';
import { view } from './view.js';

/** Writes the selected event. */
export function drawEvent() {
  const { run, event } = view;
  if (!event) {
    refill(part('instant'), 'At the end');
    refill(part('event'), make('p', { class: 'soft' }, 'Select a message or a line to see its step.'));
    return;
  }
  refill(part('instant'), make('a', { href: `#e${event}` }, `Event ${event}`), `, at ${seconds(run.timeOf(event))} s`);
  const cause = run.causeOf(event);
  const sent = run.messages.filter((m) => m.sent === event);
  const lines = [
    ...(cause ? [{ event: cause, at: run.timeOf(cause), text: `sent by the step: ${run.textOf(cause)}` }] : []),
    ...sent.map((m) => ({
      event: m.lost ? 0 : m.ended,
      at: run.timeOf(m.lost ? event : m.ended),
      text: run.describe(m),
    })),
  ];
  refill(part('event'), make('p', {}, run.textOf(event)), make('ol', { class: 'lines' }, ...lines.map(lineItem)));
}
