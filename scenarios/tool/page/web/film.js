// The film of a run, as the engine records it. lesson/internal/film/film.go documents the fields.

/**
 * @template T
 * @typedef {{at: number, is: T}[]} Track
 */

/**
 * @typedef {{role: string, paused?: boolean, reign: number, vote: number, follows: number, votes?: number[],
 *   log: number[], kept?: number, commit: number, match?: number[], next?: number[], driftPPM: number,
 *   seat?: string, impaired?: boolean}} Server
 * @typedef {{version: string, key: string, value: string, note: string}} Row
 * @typedef {{copy: string, applied: number, revision: number, compacted: number, rows: Row[], omitted?: number}} Store
 * @typedef {{members: number[], leader: number, reach: number, live: boolean, status: string, votes: number,
 *   voters: number, need: number, elect?: number, rule?: string, weight?: string, rivals?: string}} Side
 * @typedef {{from: number, to: number, trouble: string}} Link
 * @typedef {{sides: Side[], reach: number[], leaders: number[], homes: number[], links: Link[]}} Network
 * @typedef {{index: number, stamp: string, text: string, short: string, committed: number, holders?: number[]}} Entry
 * @typedef {{client: number, line: number, text: string, call: number, return: number, old: number,
 *   written?: boolean, badge: Track<{state: string, reason: string}>}} Op
 * @typedef {{from: number, to: number, sent: number, end: number, lost?: boolean, kind: string, sign: string,
 *   text: string}} Message
 * @typedef {{client: number, server: number, sent: number, end: number, lost?: boolean, kind: string}} Exchange
 * @typedef {{client: number, kind: 'lock'|'lease', from: number, until: number, noticed: number}} Holding
 * @typedef {{value: string, servers: number[]}} Version
 * @typedef {{at: number, kind: string, text: string, mark?: string, stop?: boolean}} Beat
 */

/**
 * @typedef {object} Film
 * @property {'Raft'|'ZAB'} name
 * @property {string} reign
 * @property {string} digest
 * @property {string[]} clients
 * @property {number} end
 * @property {string} key
 * @property {Track<Server>[]} servers
 * @property {Track<Store>[]} stores
 * @property {Track<{start: number, end: number}>[]} timers
 * @property {Track<number>[]} connections
 * @property {Track<Network>} network
 * @property {Track<{broken: boolean, title: string, text: string}>} verdict
 * @property {Track<Version[]>} conflict
 * @property {Entry[]} entries
 * @property {Op[]} ops
 * @property {Message[]} messages
 * @property {Beat[]} beats
 * @property {Exchange[]} exchanges
 * @property {Holding[]} holdings
 * @property {Track<string>} token
 * @property {{name: string, rule: string, broken: number, detail: string, unknown: boolean}[]} checks
 */

/** The store that runs on each protocol. */
export const STORES = { Raft: 'etcd', ZAB: 'ZooKeeper' };

/**
 * Returns the value of a track at a time.
 * @template T
 * @param {Track<T>} track
 * @param {number} t
 */
export function valueAt(track, t) {
  return (track.findLast((change) => change.at <= t) ?? track[0]).is;
}

/**
 * Returns the operations that a client has begun at time t.
 * @param {Film} film
 * @param {number} client
 * @param {number} t
 */
export const opsOf = (film, client, t) => film.ops.filter((op) => op.client === client && op.call <= t);

/** @param {Server} server */
export const isDown = (server) => server.role === 'crashed' || server.role === 'halted';

/**
 * Completes the logs of a recording, in which each state of a server omits the entries that it has kept.
 * @param {Film} film
 */
export function expandLogs(film) {
  for (const track of film.servers) {
    track.forEach(({ is }, n) => {
      if (is.kept) is.log = track[n - 1].is.log.slice(0, is.kept).concat(is.log);
    });
  }
}
