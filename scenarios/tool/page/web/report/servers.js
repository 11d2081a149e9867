// The servers after the selected event: their roles, and their logs with one column for each position.

import { make, part, refill } from '../dom.js';
import { view } from './view.js';

/** @typedef {import('./recording.js').State & {log: number[]}} Server */

/** The number of positions that are shown at the end of each log, and around the first conflict. */
const NEAR = 3;

/** Writes the table of the servers. */
export function drawServers() {
  const { run } = view;
  const servers = run.recording.states.map((_, i) => run.stateAfter(i + 1, view.event || run.count));
  const ends = servers.map(({ first, log }) => first + log.length - 1);
  const all = Array.from({ length: Math.max(0, ...ends) }, (_, i) => i + 1);
  /** @param {number} position */
  const conflicts = (position) => new Set(servers.flatMap((s) => s.log[position - s.first] ?? [])).size > 1;
  const marks = [...ends, (all.find(conflicts) ?? -1) + 1];
  const expanded = /** @type {HTMLInputElement} */ (part('wholeLogs')).checked;
  const positions = all.filter((p) => expanded || marks.some((mark) => p <= mark && p > mark - NEAR));
  part('table').hidden = !all.length && !run.reigns.length; // the diagram already shows which servers run
  part('entryKey').hidden = !all.length;
  part('expand').hidden = !expanded && positions.length === all.length;
  const titles = positions.map(
    (p, i) => `${p > (positions[i - 1] ?? 0) + 1 ? '… ' : ''}${p}${conflicts(p) ? ': conflict' : ''}`,
  );
  refill(part('positions'), ...['Server', 'State', ...titles].map((title) => make('th', { scope: 'col' }, title)));
  const rows = servers.map((server, i) => [
    make('th', { scope: 'row' }, run.recording.nodes[i + 1]),
    make('td', {}, roleOf(server, i + 1)),
    ...positions.map((position) => entryCell(server, position, conflicts(position))),
  ]);
  refill(part('servers'), ...rows.map((cells) => make('tr', {}, ...cells)));
}

/**
 * @param {Server} server
 * @param {number} position
 * @param {boolean} conflict
 */
function entryCell(server, position, conflict) {
  if (position < server.first) return make('td', { class: 'entry committed' }, 'in snapshot');
  const index = server.log.at(position - server.first);
  if (index === undefined) return make('td');
  const { entries, labels = [], reign } = view.run.recording;
  const [name, text] = labels[index];
  const state = position <= server.committed ? 'committed' : 'uncommitted';
  const attributes = { class: `entry ${state}${conflict ? ' conflict' : ''}`, title: `${text} (${state} here)` };
  return make('td', attributes, make('b', {}, name || `${reign || 'reign'} ${entries[index].reign}`), ` ${text}`);
}

/** @param {Server} server @param {number} node its number. A server of ZAB that has won an election follows itself. */
function roleOf({ up, paused, unread, leads, follows, reign, committed, applied }, node) {
  const { recording } = view.run;
  if (unread) return 'down; only a restart shows which of these entries are left';
  if (!up || paused) return up ? 'paused' : 'down';
  const role = leads ? 'leads' : follows && follows !== node ? `follows ${recording.nodes[follows]} in` : 'is in';
  const progress = recording.entries.length ? `; committed ${committed}, applied ${applied}` : '';
  return (reign || leads ? `${role} ${recording.reign || 'reign'} ${reign}` : 'runs') + progress;
}
