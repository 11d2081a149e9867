// The card of a client: its latest operations, and those that it can call next.

/** @import {Film} from './film.js' */
import { clientName, isRecording } from './catalog.js';
import { button } from './controls.js';
import { make } from './dom.js';
import { freshValue, withoutLaterWork } from './experiment.js';
import { opsOf } from './film.js';
import { awaitedLines, current, isAutomatic, isGuided, labelOf, view } from './state.js';
import { plain } from './terms.js';
import { range, serverName } from './words.js';

/** Returns the label and the operation of each choice. @param {Film} film */
function choicesOf({ key, name, stores }) {
  const value = freshValue(withoutLaterWork(view.experiment, view.films, view.t));
  const common = [
    [`Write ${key} = ${value}`, `put ${key} ${value}`],
    [`Delete ${key}`, `delete ${key}`],
    [`Read ${key}`, `get ${key}`],
    [`Watch ${key}`, `watch ${key}`],
    ['Register as a worker', 'join'],
  ];
  const local = ['Serializable read', `get ${key} local`];
  const synced = [`Sync and read ${key}`, `get ${key} synced`];
  if (view.films.length > 1) return [...common, local, synced];
  if (name === 'ZAB') {
    const storage = view.experiment.classroom ? [['Write to the storage', 'store']] : [];
    return [...common, synced, ['Take the lock', 'lock'], ...storage];
  }
  const revision = Math.max(1, ...stores.map((store) => current(store).revision));
  // The exercise on etcd names the first write, which has revision 2, and then a revision that the reader has read.
  const read = view.experiment.work.flat().map((line) => Number(/ rev (\d+)$/.exec(line)?.[1]));
  const past = [...new Set([2, read.findLast(Boolean) ?? 2, revision - 2, revision - 1])]
    .filter((r) => r > 1 && r < revision)
    .sort((a, b) => a - b)
    .map((r) => [`Read at revision ${r}`, `get ${key} rev ${r}`]);
  return [...common, local, ...past, ['Compact the history', `compact ${revision}`]];
}

/** Returns the choice of a client's server, which only free play has. @param {number} client */
function serverChoices(client) {
  if (isGuided() || view.opening) return [];
  const { servers, protocol } = view.experiment;
  const buttons = range(servers).map((i) => {
    const choice = button('link', serverName(i), 'ask', `${client} connect ${serverName(i)}`);
    choice.setAttribute('aria-current', String(view.films.some((film) => current(film.choices[client]) === i)));
    return choice;
  });
  const read = protocol === 'raft' ? 'A serializable read' : 'In ZooKeeper, a read';
  const advice =
    `${read} gets the copy of that server. For a stale one, begin with a healthy cluster, and cut off that server ` +
    'with this client. Step to the commit on the other side, and read at once.';
  return [make('p', { class: 'servers' }, 'Connect it to', ...buttons), make('p', {}, make('small', {}, advice))];
}

/** While a client waits, another one on its side calls the next operation. @param {Film} film @param {number} client */
export function clientCard(film, client) {
  const { homes } = current(film.network);
  const past = view.films
    .flatMap((f) => opsOf(f, client, view.t).map((op) => ({ op, label: labelOf(f) })))
    .sort((a, b) => a.op.line - b.op.line)
    .slice(-4)
    .map(({ op, label }) => make('li', {}, op.text, make('small', {}, label + current(op.badge).state)));
  const head = [
    make('h2', {}, `${clientName(client)}: a client`),
    make('ul', { 'aria-label': 'Its latest operations' }, ...past),
  ];
  if (isRecording) return head;
  const free = [client, ...homes.keys()].find((c) => homes[c] === homes[client] && awaitedLines(c).every(isAutomatic));
  if (free === undefined) return [...head, make('p', {}, 'It is waiting for an answer. Let time run first.')];
  return [
    ...head,
    free === client ? '' : make('p', {}, `While it waits, ${clientName(free)} can ask:`),
    awaitedLines(free).length ? make('p', {}, 'Your request takes the place of its automatic write.') : '',
    make(
      'p',
      { class: 'choices' },
      ...choicesOf(film)
        .filter(([label]) => plain(label))
        .map(([label, op]) => button('link', label, 'ask', `${free} ${op}`)),
    ),
    ...serverChoices(free),
  ];
}
