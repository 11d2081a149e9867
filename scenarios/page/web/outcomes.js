// The outcomes: how far a write has come, and how new the answer to a read was.

import { askedFor, serverName, valueRead, writeIn } from './words.js';

/**
 * The copies of a write at one instant.
 * @typedef {object} Copies
 * @property {number[]} servers those that have it, from 0
 * @property {number} missing how many more it takes to save it
 * @property {boolean} saved whether some server knew that it is committed
 */

/**
 * Returns the copies of a write. A write that was sent twice can be in two entries: the one with more copies counts.
 * @param {import('./film.js').Film} film
 * @param {string} write such as "x = 2.7"
 * @param {number} event
 * @returns {Copies}
 */
export function copiesOf(film, write, event) {
  const { servers } = film.sceneAfter(event);
  const entries = film.recording.entries.flatMap((e, i) => (writeIn(e.text) === write ? [i] : []));
  const holders = entries.map((e) => servers.flatMap((s, i) => (s.log.includes(e) ? [i] : [])));
  const most = holders.reduce((a, b) => (b.length > a.length ? b : a), []);
  return {
    servers: most,
    missing: Math.max(0, film.quorum - most.length),
    saved: entries.some((e) => film.saved(e, event)),
  };
}

/** Returns the newest write of a key that was saved before an event, as "x = 2.7", and '' if there is none. */
export function newestSaved(film, key, event) {
  const writes = savedWrites(film, key).filter((e) => e.saved < event);
  return writes.length ? writeIn(writes.at(-1).text) : '';
}

/** Returns the writes of a key that are saved in the end, in the order in which they were. */
function savedWrites(film, key) {
  return film.recording.entries
    .filter((e) => e.saved && writeIn(e.text).startsWith(`${key} = `))
    .sort((a, b) => a.saved - b.saved);
}

/** Returns the key that an operation reads or writes. */
export function keyOf(op) {
  return op.text.split(' ')[1].replace('/', '');
}

/** Tells whether a read has returned a value although a newer one had been saved before it was asked for. */
export function isOld(film, op) {
  if (op.outcome !== 'ok' || writeIn(op.text) || !op.text.startsWith('get ')) return false;
  const writes = savedWrites(film, keyOf(op));
  const seen = writes.findIndex((e) => writeIn(e.text) === `${keyOf(op)} = ${valueRead(op)}`);
  return writes.findLastIndex((e) => e.saved < op.called) > seen;
}

/** Returns how an operation stands at time t: a sign and a word. */
export function standing(film, op, t) {
  if (op.return < 0 || op.return > t) return '… waits';
  if (op.outcome === 'unknown') return '? unknown';
  if (op.outcome !== 'ok') return '✕ not done';
  switch (askedFor(op)) {
    case 'lock':
      return op.answer.startsWith('/lock') ? '✓ has it' : '✕ taken';
    case 'sync':
      return '✓ caught up';
    case writeIn(op.text):
      return '✓ saved';
    default:
      return isOld(film, op) ? `${valueRead(op)}, old` : `${valueRead(op)} ✓`;
  }
}

/**
 * Returns the reason for how an operation stands at time t: who has a write, or how new the copy was that was read.
 * @returns {string} such as "on n1, n5: 1 missing", or ''
 */
export function reasonOf(film, op, t) {
  const write = writeIn(op.text);
  if (write) {
    const { servers, missing, saved } = copiesOf(film, write, film.eventAt(t));
    if (!servers.length) return 'on no server yet';
    const where = servers.length > 3 ? `${servers.length} servers` : servers.map(serverName).join(', ');
    return `on ${where}${saved || !missing ? '' : `: ${missing} missing`}`;
  }
  if (!op.text.startsWith('get ') || op.outcome !== 'ok' || op.return > t) return '';
  if (!isOld(film, op)) return `${versionName(film)} ${op.version}, the newest`;
  const newest = versionOf(film, newestSaved(film, keyOf(op), op.called));
  return `${versionName(film)} ${op.version}${newest && `, newest is ${newest}`}`;
}

/** Returns the revision or the zxid of a write, and '' if no client was told. */
export function versionOf(film, write) {
  return film.recording.entries.find((e) => e.version && writeIn(e.text) === write)?.version ?? '';
}

/** Returns the protocol's name for the version of a copy. */
export function versionName(film) {
  return film.recording.reign === 'epoch' ? 'zxid' : 'revision';
}
