// The experiment that the engine runs, and the changes that the reader makes to it.

/** @import {Film} from './film.js' */
import { catalog, clientName } from './catalog.js';
import { opsOf } from './film.js';
import { SECOND, range, serverName } from './words.js';

/**
 * See lesson/lesson.go. The protocol may also be "both", and challenge or exercise names the task to grade. isShared is
 * set if a link has brought moves towards that task, which then earn no tick. automatic lists the lines of work that
 * the page has added.
 * @typedef {{protocol: string, servers: number, seed: string, schedule: string, work: string[][], seconds: number,
 *   switches: string[], classroom?: boolean, challenge?: string, exercise?: string, isShared?: boolean,
 *   automatic?: string[]}} Experiment
 */

const COLORS = ['green', 'red', 'pink', 'gold', 'teal', 'gray', 'lime', 'navy', 'plum', 'cyan'];

/**
 * Returns the first experiment for any number of servers, with the protocol, the rules and the seed of another one.
 * @param {Experiment} other
 * @param {number} servers
 */
export function firstExperiment({ protocol, switches, seed }, servers) {
  const x = { ...catalog.opening, protocol, switches, seed, servers };
  return {
    ...x,
    schedule: servers > 1 ? x.schedule.replace(/split [^;\n]*/, splitFault(groupsOf(x, halves(servers)))) : '',
  };
}

/**
 * Returns the side of each server in an even cut. The last server, which leads first, is on the left.
 * @param {number} servers
 */
export const halves = (servers) => range(servers).map((i) => (i === servers - 1 || i < (servers >> 1) - 1 ? 0 : 1));

/** @param {number} servers */
export const thirds = (servers) => range(servers).map((i) => Math.floor((i * 3) / servers));

/**
 * Returns the nodes of each side. A client without a side of its own is on the left.
 * @param {Experiment} x
 * @param {number[]} side
 */
function groupsOf(x, side) {
  const parts = Math.max(...side) + 1;
  return range(parts).map((k) => [
    ...range(side.length)
      .filter((i) => side[i] === k)
      .map(serverName),
    ...range(x.work.length)
      .filter((c) => (c < parts ? c : 0) === k)
      .map(clientName),
  ]);
}

/** @param {string[]} names */
export const nodeSet = (names) => `{${names.join(' ')}}`;

/** @param {string[][]} groups */
const splitFault = (groups) => `split ${groups.map(nodeSet).join(' | ')}`;

/**
 * Returns the faults that bring the servers to new sides. A split only adds cuts, so the links within each side are mended.
 * @param {Experiment} x
 * @param {number[]} side
 */
export function regroup(x, side) {
  const groups = groupsOf(x, side);
  if (groups.length === 1) return ['heal'];
  const sets = groups.filter((names) => names.length > 1).map(nodeSet);
  return [splitFault(groups), ...sets.map((set) => `mend ${set} -> ${set}`)];
}

/**
 * Returns the faults that connect a client with the servers of side k only.
 * @param {number} client
 * @param {number[]} side
 * @param {number} k
 */
export function moveClient(client, side, k) {
  const name = nodeSet([clientName(client)]);
  return range(side.length).flatMap((i) => {
    const [verb, server] = [side[i] === k ? 'mend' : 'cut', serverName(i)];
    return [`${verb} ${name} -> ${server}`, `${verb} ${server} -> ${name}`];
  });
}

/** Returns the time at the beginning of a line. @param {string} line */
function timeIn(line) {
  /** @type {Record<string, number>} */
  const units = { m: 60e9, s: 1e9, ms: 1e6, µs: 1e3, us: 1e3, ns: 1 };
  const terms = [...line.split(' ')[0].matchAll(/([\d.]+)(ms|m|s|µs|us|ns)/g)];
  return Math.round(terms.reduce((sum, [, number, unit]) => sum + Number(number) * units[unit], 0));
}

/** @param {number} t */
const duration = (t) => `${+(t / SECOND).toFixed(9)}s`;

/** The greatest length of an experiment, in seconds. */
export const LONGEST_RUN = 60;

/** Returns a length of x that shows the effects of an action at time t. @param {Experiment} x @param {number} t */
const lengthFor = (x, t) => Math.min(LONGEST_RUN, Math.max(x.seconds, Math.ceil(t / SECOND + 4)));

/**
 * Returns x without the operations that begin after time t.
 * @param {Experiment} x
 * @param {Film[]} films
 * @param {number} t
 */
export function withoutLaterWork(x, films, t) {
  const work = x.work.map((lines, c) => {
    const begun = films.flatMap((film) => opsOf(film, c, t)).map((op) => op.line + 1);
    const isPastChoice = (/** @type {string} */ line) => line.includes(' connect ') && timeIn(line.slice(3)) <= t;
    return lines.filter((line, i) => i < Math.max(0, ...begun) || isPastChoice(line));
  });
  return { ...x, work };
}

/** A comment in a schedule. A semicolon in it begins no fault. */
const COMMENT = /(^|[;\s])#(?!\d).*/gm;

/** Returns x without the faults after time t. @param {Experiment} x @param {number} t */
export function withoutLaterFaults(x, t) {
  return {
    ...x,
    schedule: x.schedule
      .replace(COMMENT, '$1')
      .split(/\n|;\s*(?=\+?\d)/)
      .filter((line) => timeIn(line) <= t)
      .join('\n'),
  };
}

/** @param {Experiment} x @param {number} t @param {string[]} faults */
export function withFaults(x, t, faults) {
  const lines = [x.schedule.trim(), ...faults.map((fault) => `${duration(t)} ${fault}`)];
  return { ...x, schedule: lines.join('\n').trim(), seconds: lengthFor(x, t) };
}

/** @param {Experiment} x @param {number} t @param {number} client @param {string} op */
export function withOp(x, t, client, op) {
  const work = x.work.map((lines, c) => (c === client ? [...lines, `at ${duration(t)} ${op}`] : lines));
  return { ...x, work, seconds: lengthFor(x, t) };
}

/**
 * Returns x with a write of a new value that the reader has not asked for.
 * @param {Experiment} x
 * @param {number} t
 * @param {number} client
 * @param {string} key
 */
export function withAutomaticWrite(x, t, client, key) {
  const next = withOp(x, t, client, `put ${key} ${freshValue(x)}`);
  return { ...next, automatic: [...(x.automatic ?? []), ...next.work[client].slice(-1)] };
}

/** Returns a value that x does not write yet. @param {Experiment} x */
export function freshValue(x) {
  const lines = x.work.flat();
  return COLORS.find((color) => !lines.some((line) => line.endsWith(` ${color}`))) ?? `shade${lines.length}`;
}

/** Returns the faults and the operations of x. @param {Experiment} x */
const linesOf = (x) => [...x.schedule.split(/[\n;]/), ...x.work.flat()].map((line) => line.trim());

/**
 * Reports whether x has a move of the shown solution of a task. The reader's own moves differ from these in their times,
 * since each happens a microsecond after the instant that is shown.
 * @param {Experiment} x
 * @param {Experiment} start
 * @param {Experiment} solution
 */
export const borrows = (x, start, solution) =>
  linesOf(solution).some((line) => !linesOf(start).includes(line) && linesOf(x).includes(line));

/** Reports whether two experiments make the same run, apart from its length. @param {Experiment[]} pair */
export function isSameRun(...pair) {
  const [a, b] = pair.map((x) => JSON.stringify([x.protocol, x.servers, x.seed, x.schedule, x.work, x.switches]));
  return a === b;
}
