// The servers on the stage: their roles, their timers and their copies of the record.

/** @import {Film} from './film.js' */
/** @import {Layout} from './layout.js' */
import { keyed, make, refill } from './dom.js';
import { isDown } from './film.js';
import { current, view } from './state.js';
import { sidesNow } from './verdicts.js';
import { serverName } from './words.js';

/** Returns the role of a server in words. @param {Film} film @param {number} i */
export function roleOf(film, i) {
  const { role, paused, vote, votes = [], reign } = current(film.servers[i]);
  if (paused) return 'paused';
  if (role === 'leader') return current(film.network).leaders.includes(i) ? 'leader' : 'believes it leads';
  if (!view.messages) return role === 'pre-candidate' || role === 'looking' ? 'seeks a leader' : role;
  if (role === 'candidate') return `candidate, ${votes.length} ${votes.length === 1 ? 'vote' : 'votes'}`;
  if (role === 'looking') return `looking, votes ${serverName(vote)}`;
  const chosen = vote >= 0 && current(film.servers[vote]);
  return chosen && chosen.role === 'candidate' && chosen.reign === reign ? `voted for ${serverName(vote)}` : role;
}

/** Returns the time that is left of an election timeout, 0 if none runs. @param {Film} film @param {number} i */
export const timeLeft = (film, i) => Math.max(0, current(film.timers[i]).end - view.t);

/** The longest election timeout, which fills a ring. */
const FULL_RING = 600e6;

/** @param {Layout} layout @param {Film} film @param {number} row */
export function drawServers(layout, film, row) {
  const sides = sidesNow();
  film.servers.map(current).forEach((server, i) => {
    const element = keyed(`cardserver ${row} ${i}`);
    if (!element) return;
    const [x, y] = layout.spot(i, row);
    const role = roleOf(film, i);
    if (!element.classList.contains('held')) element.style.transform = `translate(${x}px,${y}px)`;
    element.style.setProperty('--timer', `${view.messages ? timeLeft(film, i) / FULL_RING : 0}turn`);
    const { copy } = current(film.stores[i]);
    const votesByZxid = view.messages && server.role === 'looking';
    const data = votesByZxid ? `last zxid ${film.entries[server.log[server.log.length - 1]]?.stamp ?? '0:0'}` : copy;
    const value = copy.split(' = ')[1] ?? '';
    element.style.setProperty('--value', CSS.supports('color', value) ? value : 'transparent');
    element.classList.toggle('leads', role === 'leader');
    element.classList.toggle('believes', role === 'believes it leads');
    element.classList.toggle('candidate', server.role === 'candidate');
    element.classList.toggle('down', isDown(server) || role === 'paused');
    element.classList.toggle(
      'lit',
      sides.some((side) => side.live && side.members.includes(i)),
    );
    refill(
      element,
      `${serverName(i)} `,
      make('small', {}, `${film.reign} ${server.reign} `),
      make('span', { class: 'label' }, make('b', {}, data), ` ${role}`),
    );
  });
}
