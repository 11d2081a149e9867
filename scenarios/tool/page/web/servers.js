// The servers on the stage: their roles, their timers and their copies of the record.

/** @import {Film} from './film.js' */
/** @import {Layout} from './layout.js' */
import { paintValue, rem } from './controls.js';
import { keyed, make, part, refill } from './dom.js';
import { isDown } from './film.js';
import { isPredicting, markOf } from './focus.js';
import { current, systemName, view } from './state.js';
import { plain } from './terms.js';
import { lookOf, sidesNow } from './verdicts.js';
import { serverName } from './words.js';

/** Returns the role of a server in words. @param {Film} film @param {number} i */
export function roleOf(film, i) {
  const { role, paused, vote, votes = [], reign } = current(film.servers[i]);
  if (paused) return 'paused';
  if (role === 'leader')
    return isPredicting() || current(film.network).leaders.includes(i) ? 'leader' : 'believes it leads';
  if (!view.messages) return role === 'pre-candidate' || role === 'looking' ? 'seeks a leader' : plain(role);
  if (role === 'candidate') return `candidate, ${votes.length} ${votes.length === 1 ? 'vote' : 'votes'}`;
  if (role === 'looking') return `looking, votes ${serverName(vote)}`;
  const chosen = vote >= 0 && current(film.servers[vote]);
  return chosen && chosen.role === 'candidate' && chosen.reign === reign ? `voted for ${serverName(vote)}` : role;
}

/** Returns the time that is left of an election timeout, 0 if none runs. @param {Film} film @param {number} i */
export const timeLeft = (film, i) => Math.max(0, current(film.timers[i]).end - view.t);

/** The most letters of a record that keeps its key on a narrow stage, such as "x = 1". */
const SHORT_RECORD = 9;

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
    paintValue(element, copy.split(' = ')[1] ?? '');
    element.classList.toggle('leads', role === 'leader');
    element.classList.toggle('believes', role === 'believes it leads');
    element.classList.toggle('candidate', server.role === 'candidate');
    element.classList.toggle('down', isDown(server) || role === 'paused');
    element.classList.toggle('voteless', ['learner', 'observer', 'no member'].includes(server.seat ?? ''));
    const side = sides.find(({ members }) => members.includes(i));
    element.classList.toggle('lit', Boolean(side && lookOf(side) === 'live'));
    refill(
      element,
      `${serverName(i)} `,
      make('small', {}, plain(` ${film.reign} ${server.reign}`).trim(), ' '),
      make(
        'span',
        { class: 'label' },
        make('b', {}, layout.wide || data.length <= SHORT_RECORD ? data : data.replace(/.* = |last /, '')),
        ' ',
        make('span', {}, role),
        server.seat && server.seat !== role ? make('i', {}, ` ${server.seat}`) : '',
        server.impaired ? make('i', {}, ' impaired') : '',
      ),
    );
  });
}

/** Draws a frame behind each server that the text is about. @param {Layout} layout */
export function drawFrames(layout) {
  const unit = rem();
  const half = Math.min(layout.wide ? 4.5 * unit : Infinity, Math.max(0, layout.pitch / 2 - 2));
  const frames = view.films.flatMap((film, row) =>
    film.servers.flatMap((_, i) => {
      if (view.held || !markOf(serverName(i), `${systemName(film)}: ${serverName(i)}`, roleOf(film, i))) return [];
      const [x, y] = layout.spot(i, row);
      const margin = (view.films.length > 1 ? 0.2 : 0.6) * unit;
      const [top, height] = [y - layout.disc / 2 - margin, layout.line - layout.arch + margin];
      const lit = keyed(`cardserver ${row} ${i}`)?.classList.contains('lit');
      return make('rect', { class: lit && 'live', x: x - half, y: top, width: 2 * half, height, rx: 10 });
    }),
  );
  refill(part('frames'), ...frames);
}
