// The state of the page: the experiment, its films, and the instant that is shown.

/** @import {Chapter} from './catalog.js' */
/** @import {Experiment} from './experiment.js' */
/** @import {Beat, Film, Op, Track} from './film.js' */
import { catalog, isRecording } from './catalog.js';
import { LONGEST_RUN, withAutomaticWrite, withFaults, withOp } from './experiment.js';
import { withoutLaterFaults, withoutLaterWork } from './experiment.js';
import { STORES, opsOf, valueAt } from './film.js';
import { SECOND } from './words.js';

/**
 * @typedef {{solved: boolean, missed: boolean, text: string, at: number, hints?: Track<string>}} Grade
 * @typedef {{kind: string, row: number, index: number, byKey?: boolean}} Card a server, client or message of one of
 *   the films, or the current step
 * @typedef {{experiment: Experiment, t: number}} Branch
 */

/** The instant at which the opening and free play begin: one write is committed, and one waits. */
export const FIRST_TIME = 3.3e9;

export const view = {
  experiment: catalog.opening,
  /** One film for each protocol shown. */
  films: [catalog.film],
  t: isRecording ? 0 : FIRST_TIME,
  /** Whether the opening is shown, which is free play with few controls and few terms. */
  opening: !isRecording,
  /** The view beside the stage, and whether messages and timers are drawn. */
  panel: '',
  messages: false,
  /** The side of each server while one is dragged. */
  held: /** @type {?number[]} */ (null),
  card: /** @type {?Card} */ (null),
  /** Whether the reader has moved a server, and needs no hint any more. */
  moved: isRecording,
  /** Whether two clients may write after a fault in free play. */
  probes: true,
  /** The client that the reader has used last, -1 for none. */
  client: -1,
  /** Which of the splits that leave the leader a quorum the table of splits shows. */
  majority: 0,
  /** The experiments for undo and redo. */
  before: /** @type {Branch[]} */ ([]),
  after: /** @type {Branch[]} */ ([]),
  chapter: /** @type {?Chapter} */ (null),
  step: 0,
  /** The chapter and the step at which "Learn" continues. */
  place: isRecording ? '' : `${catalog.chapters[0].name} 0`,
  /** The reader's prediction in a chapter or a challenge, -1 for none. */
  guess: -1,
  /** The step of the chapter that has asked for it. */
  guessed: -1,
  grade: /** @type {?Grade} */ (null),
  notice: '',
};

/** The engine and the function that draws the view. main.js sets both. */
export const hooks = {
  /** @type {(x: Experiment) => {film: Film, grade: ?Grade}} */
  run() {
    throw new Error('the servers have not started');
  },
  draw() {},
};

/** Draws the view after a change. */
export const changed = () => hooks.draw();

/**
 * Returns the value of a track at the instant that is shown.
 * @template T
 * @param {Track<T>} track
 */
export const current = (track) => valueAt(track, view.t);

/** Returns the side of each server. All films have the same cuts. */
export function sideOfEach() {
  const { sides, reach } = current(view.films[0].network);
  return reach.map((_, i) => sides.findIndex((side) => side.members.includes(i)));
}

/** Returns the name of a film's store, or that of its protocol if the rules are changed. @param {Film} film */
export const systemName = ({ name }) => (view.experiment.switches.length ? name : STORES[name]);

/** Returns what precedes a text about a film: the name of its system, if two are shown. @param {Film} film */
export const labelOf = (film) => (view.films.length > 1 ? `${systemName(film)}: ` : '');

/** Reports whether the stage still shows the picture with which the opening and free play begin. */
export const isUntouched = () => !isRecording && view.experiment === catalog.opening && view.t === FIRST_TIME;

/** Reports whether a chapter or a challenge is open. */
export const isGuided = () => Boolean(view.chapter ?? view.experiment.challenge);

/** The panels that the reader can tick. */
export const LAYERS = ['logs', 'data'];

/** Returns the panel to show: the ticked one, or else that of the open step or challenge. @param {string} ticked */
export function panelWith(ticked) {
  const task = view.chapter?.steps[view.step] ?? catalog.challenges.find((c) => c.name === view.experiment.challenge);
  return ticked || (task && !LAYERS.includes(task.panel) ? task.panel : '');
}

/** Reports whether the last step of a chapter is open, which sets its exercise. */
export const isExercise = () => view.step + 1 === view.chapter?.steps.length;

/** Reports whether the run has been played up to the instant at which it reaches or misses its goal. */
export const isDecided = () =>
  Boolean(view.grade && (view.grade.solved || view.grade.missed) && view.t >= view.grade.at);

/** Returns the hint for the shown instant. */
export const hintNow = () => (view.grade?.hints ? current(view.grade.hints) : view.grade?.text);

/**
 * Reports whether a sentence is told while messages are hidden. A recording may have hundreds of random operations,
 * whose sentences would replace each other too fast to be read.
 * @param {Beat} beat
 */
function isMajor({ at, kind, mark, stop }) {
  if (!isRecording) return kind !== 'detail' && kind !== 'campaign';
  return Boolean(stop || mark) || kind === 'note' || at === 0;
}

/** Returns the sentences of all films in order. With two films, each names its system. */
export function story() {
  return view.films
    .flatMap((film) => film.beats.map((beat) => ({ ...beat, label: labelOf(film) })))
    .filter((beat) => view.messages || isMajor(beat))
    .sort((a, b) => a.at - b.at);
}

/** Returns the sentences about the latest instant that has any. One that both films have is told once. */
export function sentenceNow() {
  const past = story().filter((beat) => beat.at <= view.t);
  const { at } = past[past.length - 1];
  const beats = past.filter((beat) => beat.at === at);
  const told = beats.flatMap(({ label, text, kind }) => {
    const others = beats.filter((other) => other.label !== label);
    if (others.some((other) => other.text === text)) return text;
    // Both systems get the same request, but it may wait for different reasons.
    const [request, reason] = text.split(/(?<=\.) (.*)/);
    if (kind !== 'ask' || !others.some((other) => other.text.startsWith(request))) return label + text;
    return reason ? [request, label + reason] : request;
  });
  const text = [...new Set(told)].join(' ');
  return { at, text, beats };
}

/** Runs an experiment, and returns its films and its grade. @param {Experiment} experiment */
export function outcomeOf(experiment) {
  const protocols = experiment.protocol === 'both' ? ['raft', 'zab'] : [experiment.protocol];
  const answers = protocols.map((protocol) => hooks.run({ ...experiment, protocol }));
  // With both protocols, a task is solved once each has solved it.
  const grades = answers.flatMap((answer) => answer.grade ?? []).sort((a, b) => b.at - a.at);
  return { films: answers.map(({ film }) => film), grade: grades.find(({ solved }) => !solved) ?? grades[0] ?? null };
}

/**
 * Runs an experiment and shows it at time t. It throws an error, and changes nothing, if the experiment cannot be run.
 * @param {Experiment} experiment
 * @param {number} t
 * @param {Partial<typeof view>} [more] further changes of the view
 */
export function show(experiment, t, more = {}) {
  if (JSON.stringify(experiment) !== JSON.stringify(view.experiment)) Object.assign(view, outcomeOf(experiment));
  Object.assign(view, { experiment, held: null, card: null, notice: '' }, more);
  seek(t);
}

/** Is like show, but resets the guide, the panel and the undo history. @type {typeof show} */
export function startOver(experiment, t, more = {}) {
  show(experiment, t, {
    opening: false,
    chapter: null,
    guess: -1,
    client: -1,
    panel: '',
    messages: false,
    before: [],
    after: [],
    ...more,
  });
}

export const openFirstScreen = () => startOver(catalog.opening, FIRST_TIME, { opening: true });

/** Shows another instant. @param {number} t */
export function seek(t) {
  view.t = Math.max(0, Math.min(view.films[0].end, Math.round(t)));
  changed();
}

/** Shows another experiment, and keeps the current one for undo. @param {Experiment} experiment @param {number} t */
export function branch(experiment, t) {
  const before = [...view.before, { experiment: view.experiment, t: view.t }];
  show({ ...experiment, exercise: isExercise() ? view.chapter?.name : undefined }, t, { before, after: [] });
}

/** Returns the first whole microsecond after the instant that is shown. */
const justAfter = () => Math.ceil(view.t / 1e3) * 1e3 + 1e3;

/** The notice after a move at the end of the longest run. */
export const TOO_LATE = 'A run lasts at most a minute, so no move fits in here. Go back in time, or start again.';

/** Reports whether the run has no time left to show the effect of a move, and then says so. */
function isTooLate() {
  if (view.t < (LONGEST_RUN - 1) * SECOND) return false;
  view.notice = TOO_LATE;
  return true;
}

/**
 * Reports whether a client has written since the cluster was last in one piece with a quorum. The next fault or heal
 * then decides which of those writes survives, and a further write would overwrite the evidence.
 */
function hasContestedWrite() {
  return view.films.some(({ network, ops }) => {
    const past = network.filter(({ at }) => at <= view.t);
    const broken = past[past.findLastIndex(({ is }) => is.sides.length === 1 && is.sides[0].live) + 1];
    const isWrite = (/** @type {Op} */ op) => / (put|delete) /.test(view.experiment.work[op.client][op.line]);
    return broken && ops.some((op) => isWrite(op) && op.call <= view.t && op.return >= broken.at);
  });
}

/** Returns the clients that write after a fault. The opening only asks which side goes on, so both do there. */
function automaticWriters() {
  if (view.opening) return [0, 1];
  if (isGuided() || !view.probes || hasContestedWrite()) return [];
  return [0, 1].filter((c) => c !== view.client);
}

/**
 * Replaces the future by faults that happen now. In free play, two clients can then write, to show the effect.
 * @param {string[]} faults
 */
export function act(faults) {
  if (isTooLate()) return;
  const t = justAfter();
  let x = withFaults(withoutLaterFaults(withoutLaterWork(view.experiment, view.films, view.t), view.t), t, faults);
  // Both come early enough for a stale read: a follower of ZAB serves for only half a second without its leader.
  for (const c of automaticWriters()) x = withAutomaticWrite(x, t + (c + 1) * 0.1e9, c, view.films[0].key);
  branch(x, t);
}

/** Returns the lines of work for whose answers a client waits in some film. @param {number} client */
export const awaitedLines = (client) =>
  view.films
    .flatMap((film) => opsOf(film, client, view.t))
    .filter((op) => op.return > view.t)
    .map((op) => view.experiment.work[client][op.line]);

/** Reports whether the page has added a line of work by itself. @param {string} line */
export const isAutomatic = (line) => Boolean(view.experiment.automatic?.includes(line));

/**
 * Replaces the future operations by one that a client calls now. An automatic write for which the client waits is taken
 * out of the run. Giving it up would not do: ZooKeeper answers the requests of a session in order.
 * @param {number} client
 * @param {string} op
 */
export function ask(client, op) {
  if (isTooLate()) return;
  const x = withoutLaterWork(view.experiment, view.films, view.t);
  const inTheWay = awaitedLines(client).filter(isAutomatic);
  x.work[client] = x.work[client].filter((line) => !inTheWay.includes(line));
  view.client = client;
  branch(withOp(x, justAfter(), client, op), justAfter());
}

/** Undoes or redoes an action. @param {Branch[]} from @param {Branch[]} to */
export function travel(from, to) {
  const goal = from.pop();
  if (!goal) return;
  to.push({ experiment: view.experiment, t: view.t });
  show(goal.experiment, goal.t);
}
