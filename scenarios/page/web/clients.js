// The clients on the stage, each with its latest operation.

/** @import {Op} from './film.js' */
/** @import {Layout} from './layout.js' */
import { button, labelled, prose, rem } from './controls.js';
import { make, part, refill } from './dom.js';
import { opsOf } from './film.js';
import { current, systemName, view } from './state.js';
import { sidesNow } from './verdicts.js';
import { clientName, range, serverName } from './words.js';

/** Draws the first two clients, and any other that has a side of its own or has been used. @param {Layout} layout */
export function drawClients({ edges }) {
  const { homes } = current(view.films[0].network);
  const sides = sidesNow();
  const shown = range(homes.length).filter((c) => c < 2 || homes[c] === c || opsOf(view.films[0], c, view.t).length);
  const boxes = [...Map.groupBy(shown, (c) => Math.max(0, homes[c]))].flatMap(([k, here]) =>
    here.map((c, place) => {
      const width = (edges[k + 1] - edges[k]) / here.length;
      const box = make(
        'div',
        { class: `client ${sides[k].live ? 'live' : ''}`, 'data-client': c },
        labelled(`${clientName(c)}, a client`, button('', clientName(c), 'card', `client 0 ${c}`)),
        make('div', {}, ...clientLines(c, homes[c] < 0)),
      );
      Object.assign(box.style, { left: `${edges[k] + place * width}px`, width: `${width}px` });
      box.classList.toggle('slim', width < 17 * rem());
      return box;
    }),
  );
  refill(part('clients'), ...boxes);
}

/** @param {number} c @param {boolean} cutOff */
function clientLines(c, cutOff) {
  const ops = view.films.map((film) => opsOf(film, c, view.t).at(-1));
  const server = current(view.films[0].connections[c]);
  const connection = cutOff ? '✕ cut off from all servers' : server < 0 ? '' : `connected to ${serverName(server)}`;
  const latest = ops.filter((op) => op !== undefined).sort((a, b) => b.line - a.line)[0];
  if (!latest) return [make('span', {}, 'an idle client'), make('small', {}, connection)];
  const request = make('span', {}, ...prose(latest.text));
  if (ops.length > 1) {
    return [request, ...view.films.map((film, row) => resultOf(ops[row], latest.line, `${systemName(film)} `))];
  }
  return [request, resultOf(latest, latest.line, ''), make('small', {}, current(latest.badge).reason || connection)];
}

/**
 * Returns the state of an operation, if that is the given line of the client's work.
 * @param {Op|undefined} op
 * @param {number} line
 * @param {string} prefix
 */
function resultOf(op, line, prefix) {
  if (op?.line !== line) return make('strong', {}, `${prefix}not asked`);
  const old = view.t >= op.old;
  return make('strong', { class: old && 'old' }, `${prefix}${current(op.badge).state}${old ? ', earlier' : ''}`);
}
