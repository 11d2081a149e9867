// The views beside the stage: logs, data, quorums, and the comparison of the two stores.

/** @import {Film, Server} from './film.js' */
import { catalog } from './catalog.js';
import { button, paintValue, table } from './controls.js';
import { make, part, refill } from './dom.js';
import { STORES } from './film.js';
import { markOf } from './focus.js';
import { splitsTable } from './splits.js';
import { current, view } from './state.js';
import { isTaught, plain } from './terms.js';
import { range, serverName } from './words.js';

/** @type {Map<string, () => Node[]>} */
const PANELS = new Map([
  ['logs', () => [...view.films.map(logGrid), logLegend()]],
  ['data', () => view.films.flatMap(dataOf)],
  ['sizes', quorumSizes],
  ['overlap', overlaps],
  ['splits', splitsTable],
  ['comparison', comparison],
]);

export function drawPanel() {
  const content = PANELS.get(view.panel)?.();
  part('page').dataset.panel = content ? view.panel : '';
  part('panel').hidden = !content;
  refill(part('panel'), ...(content ?? []));
}

/** The number of indexes in the grid, the last ones. */
const GRID_COLUMNS = 5;

/** @param {Film} film */
function logGrid(film) {
  const servers = film.servers.map(current);
  const places = range(Math.max(4, ...servers.map(({ log }) => log.length))).slice(-GRID_COLUMNS);
  const leader = servers.filter(({ role }) => role === 'leader').sort((a, b) => b.reign - a.reign)[0];
  const commits = isTaught('commit index') || view.chapter?.name === 'replication';
  const progress =
    commits && view.messages && places.length < GRID_COLUMNS && leader?.match && leader.next
      ? [leader.match, leader.next]
      : [];
  /** Reports whether a server has committed another entry at place k than some other server. */
  const conflicts = (/** @type {Server} */ server, /** @type {number} */ k) =>
    servers.some((other) => k < Math.min(other.commit, server.commit) && other.log[k] !== server.log[k]);
  const rows = servers.map((server, i) => [
    make('b', {}, serverName(i)),
    ...places.map((k) => {
      const entry = film.entries[server.log[k]];
      if (!entry) return make('span', { class: 'entry none' });
      const mark = markOf(`log:${entry.short}`, `index:${k + 1}`, `entry:${entry.text}`);
      const look = `entry ${k < server.commit ? 'committed' : ''} ${conflicts(server, k) ? 'conflict' : ''} ${mark}`;
      const cell = make(
        'span',
        { class: look, title: plain(entry.text) },
        plain(entry.short),
        make('small', {}, plain(entry.stamp.replace('t', ' term '))),
      );
      return paintValue(cell, CSS.supports('color', entry.short) ? entry.short : '');
    }),
    ...(commits ? [String(server.commit)] : []),
    ...progress.map((indexes) => (server === leader ? '' : String(indexes[i]))),
  ]);
  const heads = [
    'index',
    ...places.map((k) =>
      servers.some((server) => conflicts(server, k))
        ? make('b', { class: 'alarm' }, `${k + 1}: conflict`)
        : String(k + 1),
    ),
    ...(commits ? ['commit'] : []),
    ...(progress.length ? ['match', 'next'] : []),
  ];
  return table(view.films.length > 1 ? `The logs of ${film.name}` : 'The logs', heads, rows);
}

function logLegend() {
  const sample = (/** @type {string} */ look, /** @type {string} */ text) =>
    make('span', { class: `sample ${look}` }, text);
  const remark = isTaught('no-op') ? 'as each server sees it' : "“elected”: a leader's first entry";
  return make('p', {}, sample('committed', 'committed'), ' ', sample('', 'not committed'), ` ${remark}`);
}

/** Returns the data of the server that has applied the most, and the latest watch events. @param {Film} film */
function dataOf(film) {
  const stores = film.stores.map(current);
  const i = stores.findLastIndex((store) => stores.every((other) => other.applied <= store.applied));
  const { rows, revision, compacted, omitted } = stores[i];
  const name = `${STORES[film.name]} on ${serverName(i)}${stores[i].copy === 'not applied yet' ? ' (rebuilding)' : ''}`;
  const events = film.beats.filter((beat) => beat.kind === 'watch' && beat.at <= view.t).slice(-3);
  const indented = (/** @type {string} */ path) => `${'\u2003'.repeat(path.split('/').length - 2)}└\u00a0${path}`;
  const keyOf = (/** @type {{version: string, key: string}} */ row, /** @type {string} */ text) =>
    make('span', { class: markOf(`row:${row.version}`, `row:${row.key}`) }, text);
  const content = (/** @type {{value: string, note: string}} */ row) =>
    make('span', {}, row.value, ' ', make('em', {}, row.note));
  return [
    film.name === 'Raft'
      ? table(
          `${name}, at revision ${revision}${compacted ? `, compacted to ${compacted}` : ''}`,
          ['revision', 'key', 'value'],
          rows.map((row) => [row.version, keyOf(row, row.key), content(row)]),
        )
      : table(
          `${name}: the tree below /`,
          ['znode', 'value', 'zxid'],
          rows.map((row) => [keyOf(row, indented(row.key)), content(row), row.version]),
        ),
    ...(omitted ? [make('p', {}, `Only the last ${rows.length} of ${rows.length + omitted} rows are shown.`)] : []),
    ...events.map((beat) => make('p', { class: markOf('events') }, beat.text)),
  ];
}

function quorumSizes() {
  const rows = [1, 2, 3, 4, 5, 6, 7].map((n) => {
    const quorum = Math.floor(n / 2) + 1;
    return [n, quorum, n - quorum].map((number) =>
      make(n === view.experiment.servers ? 'mark' : 'span', {}, String(number)),
    );
  });
  return [table('quorum = floor(N/2) + 1', ['servers, N', 'quorum', 'failures tolerated'], rows)];
}

/** Returns the smallest quorums of five servers. In a challenge, each is a button that tries it. */
function overlaps() {
  const predicting = view.experiment.challenge && view.guess < 0 && !view.grade?.solved;
  const holders = (!predicting && view.films[0].entries.find((entry) => entry.short === 'green')?.holders) || [];
  const quorums = range(32)
    .map((bits) => range(5).filter((i) => (bits >> i) & 1))
    .filter((set) => set.length === 3)
    .sort();
  const items = quorums.map((set) => {
    const names = make(
      'span',
      {},
      ...set.flatMap((i) => [make(holders.includes(i) ? 'mark' : 'span', {}, serverName(i)), ' ']),
    );
    return view.experiment.challenge ? button('plain', names, 'three', set.join('')) : names;
  });
  return [
    make('h2', {}, 'The ten smallest quorums of five'),
    make('div', { class: 'quorums' }, ...items),
    make('p', {}, predicting ? '' : 'Marked: the servers that had green when it was committed.'),
  ];
}

function comparison() {
  const rows = catalog.chapters.flatMap(({ name, steps }) =>
    steps.flatMap(({ row }, i) => (row ? [[button('link', row[0], 'chapter', `${name} ${i}`), ...row.slice(1)]] : [])),
  );
  return [table('Two architectures', ['Show the run', 'etcd', 'ZooKeeper'], rows)];
}
