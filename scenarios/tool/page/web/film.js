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
 * @property {Track<number>[]} choices
 * @property {Track<boolean>[]} crashes
 * @property {Track<Network>} network
 * @property {Track<{broken: boolean, title: string, text: string}>} verdict
 * @property {Track<Version[]>} conflict
 * @property {Entry[]} entries
 * @property {Op[]} ops
 * @property {Message[]} messages
 * @property {number[][]} [flights]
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
 * Restores the logs and the messages of a recording, which Film.Packed has shortened.
 * @param {Film} film
 */
export function unpack(film) {
  for (const track of film.servers) {
    // The states share one array while the log only grows. A copy for each would cost the square of the writes.
    /** @type {number[]} */
    let latest = [];
    for (const { is } of track) {
      const kept = is.kept ?? 0;
      const entries = kept < latest.length ? latest.slice(0, kept) : latest;
      for (const entry of is.log) entries.push(entry);
      const { length } = entries;
      Object.defineProperty(is, 'log', { get: () => entries.slice(0, length) });
      latest = entries;
    }
  }

  let sent = 0;
  film.messages = (film.flights ?? []).map(([index, pause, duration]) => {
    sent += pause;
    return { ...film.messages[index], sent, end: sent + duration };
  });
}
