// The clients on the stage, each with its latest operation, and the storage that their lock protects.

/** @import {Op} from './film.js' */
/** @import {Layout} from './layout.js' */
import { clientName, isRecording } from './catalog.js';
import { button, labelled, rem, unbroken } from './controls.js';
import { make, part, refill } from './dom.js';
import { opsOf } from './film.js';
import { markOf } from './focus.js';
import { LEAN } from './ground.js';
import { CLIENTS_MARGIN, CLIENT_BOX, clientColumns } from './layout.js';
import { current, systemName, view } from './state.js';
import { plain } from './terms.js';
import { lookOf, sidesNow } from './verdicts.js';
import { SECOND, range, serverName } from './words.js';

/** Reports whether a client has written to the storage that the lock protects. */
export const hasStorage = () => view.films[0].exchanges.some((e) => e.server < 0 && e.sent <= view.t);

/** Draws the storage beside the ground, since it belongs to no side of a partition. @param {Layout} layout */
export function drawStorage(layout) {
  const storage = part('storage');
  storage.hidden = !hasStorage();
  storage.className = markOf('storage');
  storage.style.left = `${layout.width}px`;
  refill(part('token'), current(view.films[0].token) || 'no token yet');
}

/**
 * Returns the lock or the lease of a client, with the time that is left of a lease. A lock takes the line that would
 * name the client's server, so it names that server itself.
 * @param {number} c
 * @param {number} server the server that the client is connected to, or -1
 */
function holdingOf(c, server) {
  const { holdings, end } = view.films[0];
  const held = holdings.findLast(({ client, from }) => client === c && from <= view.t);
  if (!held || view.t >= (held.kind === 'lock' ? held.noticed : held.until)) return [];
  if (held.kind === 'lock') {
    const lost = view.t >= held.until;
    const holds = server < 0 ? 'holds the lock' : `holds the lock via ${serverName(server)}`;
    return [make('small', { class: `holding lock ${lost ? 'lost' : ''}` }, lost ? 'believes it holds' : holds)];
  }
  if (held.until > end) return [];
  const left = held.until - view.t;
  const bar = make('progress', { max: held.until - held.from, value: left, 'aria-label': 'Time left of the lease' });
  return [make('small', { class: 'holding' }, bar, ` lease: ${(left / SECOND).toFixed(1)} s`)];
}

/**
 * Draws the first two clients, and any other that has a side of its own or has been used. A recording shows all its
 * clients, in several rows if necessary.
 * @param {Layout} layout
 */
export function drawClients(layout) {
  // The cuts are slanted, so at the foot of the stage they are further left.
  const edges = layout.edges.map((x) => (x > 0 && x < layout.width - 1 ? x - layout.height * LEAN : x));
  const { homes } = current(view.films[0].network);
  const sides = sidesNow();
  const shown = range(homes.length).filter(
    (c) => isRecording || c < 2 || homes[c] === c || opsOf(view.films[0], c, view.t).length,
  );
  const boxes = [...Map.groupBy(shown, (c) => Math.max(0, homes[c]))].flatMap(([k, here]) =>
    here.map((c, place) => {
      const fitting = isRecording ? clientColumns(layout.edges[k + 1] - layout.edges[k], layout.wide) : Infinity;
      const columns = Math.min(here.length, fitting);
      const width = (edges[k + 1] - edges[k]) / columns;
      const box = make(
        'div',
        { class: `client ${lookOf(sides[k])} ${markOf(clientName(c))}`, 'data-client': c },
        labelled(`${clientName(c)}, a client`, button('', clientName(c), 'card', `client 0 ${c}`)),
        make('div', {}, ...clientLines(c, homes[c] < 0, lookOf(sides[k]) === '')),
      );
      Object.assign(box.style, { left: `${edges[k] + (place % columns) * width}px`, width: `${width}px` });
      if (isRecording) stackClient(box, layout, Math.floor(place / columns), Math.ceil(here.length / columns));
      box.classList.toggle('down', current(view.films[0].crashes[c]));
      box.classList.toggle('slim', width < 17 * rem());
      box.classList.toggle(isRecording ? 'cramped' : 'tight', width < 7.5 * rem());
      return box;
    }),
  );
  refill(part('clients'), ...boxes);
}

/**
 * Puts a client into one of the rows that share the foot of its side.
 * @param {HTMLElement|SVGElement} box
 * @param {Layout} layout
 * @param {number} row
 * @param {number} rows
 */
function stackClient(box, layout, row, rows) {
  const top = layout.top(1) + CLIENTS_MARGIN * rem();
  const wanted = CLIENT_BOX[layout.wide ? 'wide' : 'narrow'].height * rem();
  const height = Math.min(wanted, (layout.height - top) / rows);
  box.style.top = `${top + row * height}px`;
  box.classList.toggle('behind', row > 0);
  box.classList.toggle('crowded', height < wanted - 1);
}

/** Returns the reader's choice of a client's server, as long as the client keeps to it. @param {number} c */
function choiceOf(c) {
  const keeping = view.films.filter((film) => current(film.choices[c]) >= 0);
  if (!keeping.length) return '';
  const who = keeping.length < view.films.length ? `${systemName(keeping[0])} ` : '';
  return `${who}asks ${serverName(current(keeping[0].choices[c]))} first`;
}

/**
 * Returns the lines beside a client. With one protocol there are three: its request, the result, and a detail.
 * @param {number} c
 * @param {boolean} cutOff
 * @param {boolean} frozen whether the side of the client cannot commit
 */
function clientLines(c, cutOff, frozen) {
  const ops = view.films.map((film) => opsOf(film, c, view.t).at(-1));
  const server = current(view.films[0].connections[c]);
  const contact = server < 0 ? choiceOf(c) : `connected to ${serverName(server)}`;
  const trouble = current(view.films[0].crashes[c]) ? '✕ crashed' : cutOff ? '✕ cut off from all servers' : '';
  const connection = trouble || contact;
  const latest = ops.filter((op) => op !== undefined).sort((a, b) => b.line - a.line)[0];
  if (!latest) return [make('span', {}, 'a client'), make('small', {}, connection)];
  // An old result fades. On a frozen side it also needs a word, since "committed" seems to contradict the heading.
  const earlier = frozen && ops.every((op) => !op || view.t >= op.old);
  const request = make('span', {}, earlier ? 'earlier: ' : '', unbroken(latest.text));
  const holding = holdingOf(c, trouble ? -1 : server);
  if (ops.length > 1) {
    const results = view.films.map((film, row) => resultOf(ops[row], latest.line, `${systemName(film)} `));
    return [request, ...results, ...holding, ...(connection ? [make('small', {}, connection)] : [])];
  }
  const result = resultOf(latest, latest.line, '');
  const reason = plain(current(latest.badge).reason);
  // Once a result is old, the server that gets the next request matters more than the reason of that result.
  const hasReason = reason !== '' && !trouble && (connection === '' || view.t < latest.old);
  if (!holding.length) {
    return [request, result, make('small', { class: hasReason && 'reason' }, hasReason ? reason : connection)];
  }
  const isolation = trouble ? [make('small', {}, connection)] : [];
  // A lock takes one of the three lines. The storage's answer is about the token, so that replaces the request.
  if (reason.startsWith('token')) return [...isolation, result, make('small', {}, reason), ...holding];
  return [...(trouble ? isolation : [request]), result, ...holding];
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
  return make(
    'strong',
    old ? { class: 'old', title: 'An earlier result' } : {},
    prefix + plain(current(op.badge).state),
  );
}
