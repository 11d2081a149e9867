// Lines: sentences that link to their events.

import { make } from '../dom.js';
import { seconds } from './run.js';

/** @import { Line } from './recording.js' */

/** The greatest number of lines in a list. */
const MOST_LINES = 400;

/**
 * Returns the link with the time and the text of a line. It has no target if the line has no event.
 * @param {Line} line
 */
function lineLink({ event, at, text }) {
  const target = event > 0 && { href: `#e${event}`, 'data-event': event, 'data-key': `event ${event}` };
  return make('a', target || {}, make('time', {}, seconds(at)), ' ', make('span', {}, text));
}

/** Returns the item for a line. @param {Line} line */
export const lineItem = (line) => make('li', {}, lineLink(line));

/**
 * Returns the item for a line, with the number of the step of the cause that it shows, if there is one.
 * @param {Line} line
 * @param {Line[]} cause
 */
export function numberedItem(line, cause) {
  const link = lineLink(line);
  const i = cause.findIndex(({ event }) => (line.steps ?? [line.event]).includes(event));
  if (i >= 0) {
    link.setAttribute('data-number', String(i + 1));
    link.classList.toggle('breaks', Boolean(cause[i].fault));
  }
  return make('li', {}, link);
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
  if (!link) return;
  const bottom = link.offsetTop + link.offsetHeight;
  if (link.offsetTop >= list.scrollTop && bottom <= list.scrollTop + list.clientHeight) return;
  list.scrollTop = Math.min(link.offsetTop, bottom - list.clientHeight * 0.8);
}
