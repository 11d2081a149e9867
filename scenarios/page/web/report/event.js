// The event: what the chosen one was, what led to it, and what followed.

import { make, part, refill } from '../dom.js';
import { choose, view } from './view.js';

/** Writes the chosen event. */
export function drawEvent() {
  const { run, event } = view;
  if (!event) {
    refill(part('event'), make('p', { class: 'soft' }, 'Choose a point in the diagram to see what happened there.'));
    return;
  }
  const needed = run.needed.get(event);
  const name = run.recording.nodes[run.nodeOf(event)];
  refill(
    part('event'),
    make('p', {}, make('b', {}, `${name} `.trimStart()), run.textOf(event)),
    ...(needed ? [make('p', {}, `Needed for the violation: ${needed.text}`)] : []),
    ...links('Because of', run.causeOf(event) ? [run.causeOf(event)] : []),
    ...links('Its messages arrive', run.sentIn(event).slice(0, 12)),
  );
}

/** Returns a list of events that can be chosen, with a title; nothing if there are none. */
function links(title, events) {
  if (!events.length) return [];
  const { run } = view;
  return [
    make('h3', {}, title),
    make(
      'ul',
      {},
      ...events.map((event) => {
        const button = make(
          'button',
          { class: 'link', 'data-event': event, 'data-key': `event ${event}` },
          `${run.recording.nodes[run.nodeOf(event)]} ${run.textOf(event)}`,
        );
        return make('li', {}, button);
      }),
    ),
  ];
}

/** Lets each button with an event choose it. */
export function useEventLinks() {
  document.addEventListener('click', ({ target }) => {
    const event = Number(target.closest('[data-event]')?.dataset.event);
    if (event) choose(event);
  });
}
