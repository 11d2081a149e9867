// The heading of each side: its number of servers, and whether they can commit.

/** @import {Side} from './film.js' */
/** @import {Layout} from './layout.js' */
import { rem } from './controls.js';
import { make, part, refill } from './dom.js';
import { current, view } from './state.js';
import { range } from './words.js';

/** Returns the sides. While a server is dragged, they are a preview. @returns {Side[]} */
export function sidesNow() {
  const { held, films } = view;
  const { sides, reach } = current(films[0].network);
  return sides.map((side, k) => {
    if (held && sides.length > 1) {
      const members = range(held.length).filter((i) => held[i] === k);
      const running = members.filter((i) => reach[i] > 0).length;
      const live = running >= films[0].quorum;
      return { members, leader: -1, reach: running, live, status: live ? 'a quorum' : 'no quorum' };
    }
    const other = current(films[films.length - 1].network).sides[k] ?? side;
    if (other.status === side.status) return side;
    return { ...side, status: side.live && other.live ? 'a quorum' : `${side.status} in Raft` };
  });
}

/** @param {Layout} layout */
export function drawVerdicts({ edges }) {
  const { servers, quorum } = view.films[0];
  const rule = 2 * quorum > servers.length ? `quorum: ${quorum}` : `no quorum rule: ${quorum} will do`;
  const headings = sidesNow().map(({ reach, live, status }, k) => {
    const pips = servers.map((_, i) =>
      make('i', { class: `${i < reach ? 'on' : ''} ${i === quorum - 1 ? 'need' : ''}` }),
    );
    const heading = make(
      'div',
      { class: `verdict ${live ? 'live' : ''}`, 'data-side': k },
      make('b', {}, `${reach} of ${servers.length}: `, make('span', {}, status)),
      make('span', { class: 'pips' }, make('span', {}, ...pips), rule),
    );
    const width = edges[k + 1] - edges[k];
    Object.assign(heading.style, { left: `${edges[k]}px`, width: `${width}px` });
    heading.style.setProperty('--letters', String(`2 of 5: ${status}`.length));
    heading.classList.toggle('slim', width < 8 * rem());
    return heading;
  });
  refill(part('sides'), ...headings);
}
