// The heading of each side: its number of voters, and whether they can commit.

/** @import {Side} from './film.js' */
/** @import {Layout} from './layout.js' */
import { filmInConflict } from './conflict.js';
import { rem } from './controls.js';
import { make, part, refill } from './dom.js';
import { isPredicting } from './focus.js';
import { LEAN, halfCut } from './ground.js';
import { current, view } from './state.js';
import { isTaught } from './terms.js';
import { range } from './words.js';

/** Returns the sides. While a server is dragged, they are a preview. @returns {Side[]} */
export function sidesNow() {
  const { held, films } = view;
  const { sides, reach, leaders } = current(films[0].network);
  return sides.map((side, k) => {
    if (held && sides.length > 1) {
      const members = range(held.length).filter((i) => held[i] === k);
      const running = members.filter((i) => reach[i] > 0).length;
      const canLead = running >= (side.elect ?? 0) || members.some((i) => leaders.includes(i));
      const live = running >= side.need && canLead;
      return {
        ...side,
        members,
        leader: -1,
        reach: running,
        votes: running,
        live,
        status: live ? 'a quorum' : 'no quorum',
      };
    }
    const other = current(films[films.length - 1].network).sides[k] ?? side;
    if (other.status === side.status) return side;
    if (side.live && other.live) return { ...side, status: 'a quorum' };
    const [{ status }, name] = side.live ? [side, 'Raft'] : [other, 'ZAB'];
    return { ...side, live: true, status: `${status === 'can commit' ? status : 'a quorum'} only in ${name}` };
  });
}

/** Returns the class of the ground of a side. In a prediction or a conflict, all look alike. @param {Side} side */
export function lookOf({ live, status }) {
  if (isPredicting()) return 'open';
  if (filmInConflict()) return 'split';
  if (!live) return '';
  return status === 'can commit' ? 'live' : 'open';
}

/**
 * Returns the left and the right end of the ground of a side, at the height of its heading.
 * @param {Layout} layout
 * @param {number} k the index of the side
 */
function roomForHeading(layout, k) {
  const { edges, height } = layout;
  // A cut is slanted. It is furthest right at the upper edge of the heading, and furthest left at the lower one.
  const left = k > 0 ? edges[k] + height * LEAN + halfCut(layout) : 0;
  const right = edges[k + 1] + (k + 2 < edges.length ? (height - 2 * layout.top(0)) * LEAN - halfCut(layout) : 0);
  return { left, right };
}

/** Returns the votes of a side, such as "1 of 3 voters" if not all servers vote. @param {Side} side */
function countOf({ votes, voters }) {
  if (!voters) return 'no voters';
  if (voters === view.films[0].servers.length) return `${votes} of ${voters}`;
  return `${votes} of ${voters} ${voters === 1 ? 'voter' : 'voters'}`;
}

/** Returns the condition under which a side may commit. @param {Side} side */
function ruleOf({ voters, need, elect, rule }) {
  if (!voters) return '';
  if (elect) return `${elect} to elect, ${need} to commit`;
  if (rule) return `quorum: ${rule}`;
  return isTaught('quorum') && 2 * need > voters ? `quorum: ${need}` : `${need} are enough`;
}

/** @param {Layout} layout */
export function drawVerdicts(layout) {
  const { servers } = view.films[0];
  const headings = sidesNow().map((side, k, sides) => {
    const { reach, status, votes, voters, need } = side;
    const routine = view.chapter && sides.length === 1 && reach === servers.length && status === 'can commit';
    const pips = range(side.rule ? 0 : voters).map((i) =>
      make('i', { class: `${i < votes ? 'on' : ''} ${i === need - 1 ? 'need' : ''}` }),
    );
    const heading = make(
      'div',
      { class: `verdict ${lookOf(side)} ${routine ? 'routine' : ''}`, 'data-side': k },
      make('b', {}, countOf(side), ...(isPredicting() ? [] : [': ', make('span', {}, status)])),
      make('span', { class: 'pips' }, make('span', {}, ...pips), ruleOf(side)),
      side.weight ? make('span', { class: 'pips' }, side.weight) : '',
      side.rivals ? make('span', { class: 'pips' }, side.rivals) : '',
    );
    const { left, right } = roomForHeading(layout, k);
    const width = right - left;
    Object.assign(heading.style, { left: `${left}px`, width: `${width}px` });
    heading.style.setProperty('--letters', String(`${countOf(side)}: ${status}`.length));
    heading.classList.toggle('slim', width < 8 * rem());
    return heading;
  });
  refill(part('sides'), ...headings);
}
