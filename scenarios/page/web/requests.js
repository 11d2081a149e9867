// The wire between a client and the server of its latest request, with the message that is on it.

/** @import {Exchange, Film} from './film.js' */
/** @import {Layout} from './layout.js' */
import { rem } from './controls.js';
import { make, part, refill } from './dom.js';
import { opsOf } from './film.js';
import { current, view } from './state.js';
import { lookOf, sidesNow } from './verdicts.js';

/** The time for which a watch event stays on its wire. */
const EVENT_SHOWN = 0.9e9;

/** Returns the latest message of a client, unless that belongs to the past. @param {Film} film @param {number} c */
function latestExchange(film, c) {
  const last = film.exchanges
    .filter((e) => e.client === c && e.sent <= view.t)
    .sort((a, b) => a.sent - b.sent)
    .at(-1);
  const op = opsOf(film, c, view.t).at(-1);
  const { sides, homes } = current(film.network);
  // A message to a server beyond a cut will not arrive, and its wire would look like a connection.
  if (last && last.server >= 0 && !sides[homes[c]]?.members.includes(last.server)) return undefined;
  if (last?.kind === 'event') return view.t < last.end + EVENT_SHOWN ? last : undefined;
  return last && op && last.sent >= op.call && view.t < op.old ? last : undefined;
}

/** Returns the middle of the upper edge of a square at the foot of the stage. @param {string} selector */
function portOf(selector) {
  const box = part('clients').querySelector(selector)?.getBoundingClientRect();
  const stage = part('stage').getBoundingClientRect();
  return box && [box.left + box.width / 2 - stage.left, box.top - stage.top];
}

/**
 * Returns the corners of a wire, from the client to the server. It runs between the clients and the labels of the
 * servers, and passes beside the lower servers to reach an upper one.
 * @param {Layout} layout
 * @param {Exchange} exchange
 * @param {number} row
 */
function routeOf(layout, { client, server }, row) {
  const start = portOf(`[data-client="${client}"] button`);
  const unit = rem();
  const foot = layout.top(view.films.length);
  const y = foot + (0.55 + 0.3 * ((client + row) % 2)) * unit;
  const [x, top] = server < 0 ? (portOf('#storage') ?? []) : layout.spot(server, row);
  if (!start || x === undefined) return [];
  const trunk = [start, [start[0], y]];
  const shift = (client % 2 ? 0.4 : -0.4) * unit;
  if (server < 0) return [...trunk, [x + shift, y], [x + shift, top]];
  if (foot - top < layout.line) return [...trunk, [x + shift, y], [x + shift, foot - 0.1 * unit]];
  const beside = x + Math.sign(shift) * (layout.wide ? 4.2 : 2.3) * unit;
  return [...trunk, [beside, y], [beside, top], [x + (Math.sign(shift) * layout.disc) / 2, top]];
}

/** @param {Layout} layout @param {Exchange} exchange @param {number} row */
function wireOf(layout, exchange, row) {
  const { kind, lost, sent, end, client } = exchange;
  const route = routeOf(layout, exchange, row);
  if (!route.length) return [];
  const [[x0, y], [x1]] = route.slice(1);
  const points = kind === 'request' ? route : route.toReversed();
  const [[fromX, fromY], [toX, toY]] = points.slice(-2);
  const angle = (Math.atan2(toY - fromY, toX - fromX) * 180) / Math.PI;
  const share = view.t < end ? (view.t - sent) / (end - sent) : 0.5;
  const x = x0 + (x1 - x0) * (kind === 'request' ? share : 1 - share);
  const side = sidesNow()[current(view.films[row].network).homes[client]];
  return make(
    'g',
    { class: `${kind} ${side ? lookOf(side) : ''}` },
    make('path', { d: `M${points.join('L')}` }),
    make('path', { class: 'tip', d: 'M0 0L-8 -5V5z', transform: `translate(${toX} ${toY}) rotate(${angle})` }),
    view.films.length > 1 || Math.abs(x1 - x0) < 4 * rem() ? '' : make('text', { x, y }, lost ? `lost ${kind}` : kind),
  );
}

/** @param {Layout} layout */
export function drawRequests(layout) {
  const wires = view.films.flatMap((film, row) =>
    film.connections.flatMap((_, c) => {
      const exchange = latestExchange(film, c);
      return exchange ? wireOf(layout, exchange, row) : [];
    }),
  );
  refill(part('requests'), ...wires);
}
