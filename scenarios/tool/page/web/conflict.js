// Split-brain on the stage: the committed values that contradict each other, in place of the headings of the sides.

/** @import {Layout} from './layout.js' */
import { isRecording } from './catalog.js';
import { make, part, refill } from './dom.js';
import { isPredicting } from './focus.js';
import { LEAN } from './ground.js';
import { current, sideOfEach, view } from './state.js';
import { range, serverName } from './words.js';

/** Returns the first film that has a conflict now. A prediction hides it. */
const firstConflict = () => (isPredicting() ? undefined : view.films.find((film) => current(film.conflict).length));

/** Returns the film whose conflict is shown. A drag previews the sides instead. */
export const filmInConflict = () => (view.held ? undefined : firstConflict());

/**
 * Returns the servers in the order in which they stand within their sides. In a conflict, those with the same value
 * stand together, so that each value can be written above its own servers.
 * @returns {number[]}
 */
export function orderOfServers() {
  const film = firstConflict();
  const inConflict = film ? current(film.conflict).flatMap(({ servers }) => servers) : [];
  return [...new Set([...inConflict, ...range(sideOfEach().length)])];
}

/**
 * Returns the borders between the values. If each side has its own value, these are the cuts. Otherwise they lie
 * between the servers that have the values, unless the sides mix these.
 * @param {Layout} layout
 * @param {import('./film.js').Version[]} versions
 */
function bordersOf({ edges, width, height, spot }, versions) {
  const side = sideOfEach();
  const followsCuts =
    versions.length === edges.length - 1 && versions.every(({ servers }, k) => servers.every((i) => side[i] === k));
  // The cuts are slanted, so at the height of the values they are further right.
  if (followsCuts) return [0, ...edges.slice(1, -1).map((x) => x + 0.7 * height * LEAN), width];
  const places = versions.map(({ servers }) => servers.map((i) => spot(i, 0)[0]));
  const gaps = places.slice(1).map((next, k) => [Math.max(...places[k]), Math.min(...next)]);
  if (gaps.some(([left, right]) => left >= right)) {
    return range(versions.length + 1).map((k) => (k * width) / versions.length);
  }
  return [0, ...gaps.map(([left, right]) => (left + right) / 2), width];
}

/** @param {Layout} layout */
export function drawConflict(layout) {
  const element = part('conflict');
  const film = filmInConflict();
  element.hidden = !film;
  part('sides').hidden = Boolean(film);
  if (!film) return refill(element);
  const leftmost = (/** @type {number[]} */ servers) => Math.min(...servers.map((i) => layout.spot(i, 0)[0]));
  const versions = current(film.conflict).toSorted((a, b) => leftmost(a.servers) - leftmost(b.servers));
  const borders = bordersOf(layout, versions);
  const widths = versions.map((_, k) => borders[k + 1] - borders[k]);
  const system = view.films.length > 1 ? `${film.name}: ` : '';
  const other = view.films.find((f) => f !== film && current(f.conflict).length);
  const addition = other ? make('em', {}, `. ${other.name} has a conflict too`) : '';
  const boxes = versions.map(({ value, servers }, k) => {
    const box = make(
      'p',
      {},
      k ? make('i', { role: 'img', 'aria-label': 'contradicts' }, '≠') : '',
      make('b', {}, isRecording ? `${film.key}: ${value}` : value),
      make('span', {}, ` ${system}committed on ${servers.map(serverName).join(', ')}`, k ? '' : addition),
    );
    box.style.width = `${widths[k]}px`;
    return box;
  });
  refill(element, ...boxes);
  fitValues(widths);
}

/**
 * Gives all values the greatest size at which each fits its width. The texts are measured, since fonts differ widely.
 * @param {number[]} widths
 */
function fitValues(widths) {
  const sign = 1; // the room for ≠, in em
  const sizes = [...part('conflict').querySelectorAll('b')].map((value, k) => {
    const width = Math.max(value.getBoundingClientRect().width, value.scrollWidth); // a recording cuts it off
    const length = width / parseFloat(getComputedStyle(value).fontSize);
    return widths[k] / (length + sign);
  });
  part('conflict').style.setProperty('--fit', `${Math.floor(Math.min(...sizes))}px`);
}
