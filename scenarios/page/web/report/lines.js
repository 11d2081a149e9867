// Lines: sentences that link to their events.

import { make } from '../dom.js';
import { seconds } from './run.js';

/** @import { Line } from './recording.js' */

/** The greatest number of lines in a list. */
const MOST_LINES = 400;

/** Returns an item with the time and the text of a line, as a link if it has an event. @param {Line} line */
export function lineItem({ event, at, text }) {
  const link = event > 0 && { href: `#e${event}`, 'data-event': event, 'data-key': `event ${event}` };
  return make('li', {}, make('a', link || {}, make('time', {}, seconds(at)), ' ', make('span', {}, text)));
}

/** Returns a remark for a list, or nothing if the text is empty. @param {string|false|undefined} text */
export const remark = (text) => (text ? [make('li', { class: 'soft' }, text)] : []);

/**
 * Returns items for the lines around an event, with remarks on those left out.
 * @param {Line[]} lines
 * @param {number} event
 */
export function lineItems(lines, event) {
  const last = lines.findLastIndex((line) => line.event <= event);
  const start = Math.max(0, Math.min(last - MOST_LINES / 2, lines.length - MOST_LINES));
  const later = lines.length - start - MOST_LINES;
  return [
    ...remark(start > 0 && `Earlier lines, which the search finds: ${start}`),
    ...lines.slice(start, start + MOST_LINES).map(lineItem),
    ...remark(later > 0 && `Later lines, which the search finds: ${later}`),
  ];
}

/**
 * Scrolls a list, but not the page, to its last line up to an event.
 * @param {HTMLElement} list
 * @param {number} event
 */
export function scrollToEvent(list, event) {
  const link = [...list.querySelectorAll('a')].findLast((a) => Number(a.dataset.event) <= event);
  if (!link || (link.offsetTop >= list.scrollTop && link.offsetTop < list.scrollTop + list.clientHeight)) return;
  list.scrollTop = link.offsetTop - list.clientHeight * 0.7;
}
