// The wire between a client and the server of its latest request, with the message that is on it.

/** @import {Exchange, Film} from './film.js' */
/** @import {Layout} from './layout.js' */
import { clientName, isRecording } from './catalog.js';
import { rem } from './controls.js';
import { make, part, refill } from './dom.js';
import { opsOf } from './film.js';
import { isOnStep, markOf } from './focus.js';
import { player } from './player.js';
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
  // The wire of a client in a lower row would cross the clients above it.
  const port = portOf(`[data-client="${client}"]:not(.behind) button`);
  if (!port) return [];
  const unit = rem();
  const foot = layout.top(view.films.length);
  // With two systems, a client has a wire to each. Both need their own lane and their own end, or they would merge.
  const both = view.films.length > 1;
  const lane = both ? 0.3 + 0.25 * (2 * (client % 2) + row) : 0.55 + 0.3 * (client % 2);
  // On a narrow side, the text of a client has many lines, and lifts its square above the lane.
  const y = Math.min(foot + lane * unit, port[1] - 0.2 * unit);
  const startX = port[0] + (both ? (0.5 - row) * (layout.wide ? 1.2 : 0.8) * unit : 0);
  const trunk = [
    [startX, port[1]],
    [startX, y],
  ];
  if (server < 0) return [...trunk, [layout.width, y]];
  const [x, top] = layout.spot(server, row);
  const shift = (client % 2 ? 0.4 : -0.4) * unit;
  if (foot - top < layout.line)
    return [...trunk, [x + shift, y], [x + shift, Math.min(foot, y - 0.2 * unit) - 0.1 * unit]];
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

/**
 * Returns the clients whose wires are drawn. A step leaves out those that its text is not about. If it is about no
 * client, it has all wires with one system, and none with two, which would have twice as many. A recording has
 * only those of written calls, since the wires of a random workload would flicker.
 */
function wiredClients() {
  const all = [...view.films[0].connections.keys()];
  if (isRecording) return all.filter((c) => opsOf(view.films[0], c, view.t).at(-1)?.written);
  if (!isOnStep() || player.gliding) return all;
  const marked = all.filter((c) => markOf(clientName(c)));
  return marked.length || view.films.length > 1 ? marked : all;
}

/** @param {Layout} layout */
export function drawRequests(layout) {
  const wires = view.films.flatMap((film, row) =>
    wiredClients().flatMap((c) => {
      const exchange = latestExchange(film, c);
      return exchange ? wireOf(layout, exchange, row) : [];
    }),
  );
  refill(part('requests'), ...wires);
}
