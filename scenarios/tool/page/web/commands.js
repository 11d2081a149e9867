// The commands of buttons and keys.

import { openLink, openPlace, share, shareSummary } from './address.js';
import { closeCard, openCard } from './card.js';
import { catalog, isRecording } from './catalog.js';
import { openChallenge, restartChallenge, tryQuorum } from './challenge.js';
import { openChapter, turnStep } from './chapter.js';
import { dialog, field, targetOf } from './controls.js';
import { keyed } from './dom.js';
import { showAnswer } from './exercise.js';
import { firstExperiment, halves, withFaults } from './experiment.js';
import { opsOf } from './film.js';
import { regroupTo } from './hand.js';
import { linksIn, withoutPunctuation } from './link.js';
import { chosenLinkFaults } from './links.js';
import { markList } from './marks.js';
import { goTo, halt, jump, nextEvent, playOn, player, previousEvent, toggle } from './player.js';
import { clearSolved } from './solved.js';
import { playSplit } from './splits.js';
import { isCut } from './stage.js';
import { FIRST_TIME, isGuided, view } from './state.js';
import { act, ask, branch, changed, openFirstScreen, seek, show, startOver, travel } from './state.js';
import { printSheet } from './teacher.js';
import { serverName } from './words.js';

/**
 * The commands by the data-do of their buttons. The argument is the data-with.
 * @type {Record<string, (argument: string) => unknown>}
 */
const COMMANDS = {
  play: toggle,
  previous: previousEvent,
  next: nextEvent,
  jump,
  goto: (at) => goTo(Number(at)),
  shift: (ms) => goTo(view.t + Number(ms) * 1e6),
  speed: (factor) => (player.speed = Math.min(8, Math.max(1 / 16, player.speed * Number(factor)))),
  undo() {
    halt();
    travel(view.before, view.after);
  },
  redo() {
    halt();
    travel(view.after, view.before);
  },

  card: openCard,
  close: closeCard,
  heal: () => (isCut() ? strike(['heal']) : view.experiment.challenge || regroupTo(halves(view.experiment.servers))),
  fault: (fault) => strike([fault]),
  impair: () => strike(chosenLinkFaults()),
  clock: () => strike([field('clock').value]),
  timeout(name) {
    view.messages = true;
    view.opening = false; // the opening has no control that hides the messages again
    strike([`provoke ${name} timeout`]);
    goTo(view.t + 6e6); // its requests are then in flight
  },
  drop() {
    if (!view.card) return;
    const { kind, from, to, sent } = view.films[view.card.row].messages[view.card.index];
    const rule = `rule drop ${kind} from ${serverName(from)} to ${serverName(to)} count 1`;
    openPlace(() => branch(withFaults(view.experiment, sent - 1, [rule]), view.t));
  },
  ask(argument) {
    const client = parseInt(argument);
    closeCard();
    ask(client, argument.slice(2));
    // A session of ZooKeeper needs a moment to move, and a cut that came at once would prevent that.
    if (argument.includes(' connect ')) seek(view.t + 0.1e9);
    const answered = Math.max(...view.films.map((film) => opsOf(film, client, view.t).at(-1)?.return ?? 0));
    if (isGuided() && !view.messages && answered > view.t && answered < view.t + 0.15e9) goTo(answered);
    else playOn();
  },

  chapter(argument) {
    const [name, step] = argument.split(' ');
    openPlace(() => openChapter(name, Number(step)));
  },
  forward() {
    if (view.opening) COMMANDS.chapter(view.place);
    else if (!view.chapter) nextEvent();
    else if (!turnStep(1)) COMMANDS.challenge(catalog.challenges[0].name);
  },
  backward() {
    const [first] = catalog.challenges;
    const last = catalog.chapters[catalog.chapters.length - 1];
    const followsLesson = view.experiment.challenge === first.name && !view.before.length && view.t === first.begin;
    if (view.chapter) turnStep(-1);
    else if (followsLesson) openChapter(last.name, last.steps.length - 1);
    else previousEvent();
  },
  guess(answer) {
    if (!keyed(`guess${answer}`)) return;
    view.guess = Number(answer);
    view.guessed = view.step;
    openPlace(() => (view.chapter ? turnStep(1) : changed()));
  },
  challenge: (name) => openPlace(() => openChallenge(name, 'start')),
  solution: (name) => openPlace(() => openChallenge(name, 'solution')),
  answer: () => openPlace(showAnswer),
  three: tryQuorum,
  split: playSplit,
  again() {
    if (view.chapter) COMMANDS.learn('');
    else if (view.experiment.challenge) openPlace(restartChallenge);
    else openPlace(() => branch(firstExperiment(view.experiment, view.experiment.servers), FIRST_TIME));
  },
  leave() {
    halt();
    if (view.chapter && !view.before.length) return startOver(catalog.opening, FIRST_TIME);
    if (view.opening) return show(view.experiment, view.t, { opening: false });
    show({ ...view.experiment, challenge: undefined, exercise: undefined }, view.t, { chapter: null, panel: '' });
  },
  learn: () => COMMANDS.chapter(view.place),

  open: (id) => dialog(id).showModal(),
  print: printSheet,
  summary: shareSummary,
  forget() {
    if (!confirm('Clear all solved tasks and their links from this browser?')) return;
    clearSolved();
    openPlace(openFirstScreen);
  },
  mark: () => markList(field('handed-in').value),
  share,
  follow() {
    const text = field('link').value;
    if (linksIn(text).length > 1) markList(text);
    else if (text.trim()) openLink(withoutPunctuation(text));
  },
};

/**
 * The command and the argument of each key. PageDown and PageUp are a presenter's remote.
 * @type {Record<string, string[]>}
 */
const SHORTCUTS = {
  ' ': ['play'],
  ',': ['previous'],
  '.': ['next'],
  '<': ['shift', '-1'],
  '>': ['shift', '1'],
  ArrowRight: ['forward'],
  ArrowLeft: ['backward'],
  PageDown: ['forward'],
  PageUp: ['backward'],
  Escape: ['close'],
  1: ['guess', '0'],
  2: ['guess', '1'],
  3: ['guess', '2'],
  l: ['jump', 'lead'],
  s: ['jump', 'commit'],
  d: ['jump', 'drop'],
  v: ['jump', 'broken'],
  '+': ['speed', '2'],
  '-': ['speed', '0.5'],
  '?': ['open', 'help'],
  m: ['heal'],
  t: ['learn'],
  z: ['undo'],
  y: ['redo'],
};

/** The keys that a recording lacks: it has no engine and no chapters, and does not tell of single entries. */
const LIVE_KEYS = ['m', 't', 'z', 'y', 's', 'd'];

/** @param {string[]} faults */
function strike(faults) {
  closeCard();
  act(faults);
  playOn();
}

/** Reports whether the focused control, or the browser, needs a key itself. @param {KeyboardEvent} event */
function isTaken(event) {
  if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return true;
  if (document.querySelector('dialog[open]') || targetOf(event, '#seed')) return true;
  // The cell of the run that is playing pauses it, like the stage.
  if (event.key === ' ')
    return targetOf(event, 'button:not(.fate[aria-current=true]), summary, select, [type=checkbox]') !== null;
  if (event.key.startsWith('Arrow')) return targetOf(event, 'select, [type=radio], [type=range], pre') !== null;
  return event.key.startsWith('Page') && !isGuided() && !view.opening && !isRecording;
}

export function useCommands() {
  document.addEventListener('keydown', (event) => {
    const [name, argument = ''] = SHORTCUTS[event.key] ?? [];
    if (!name || isTaken(event) || (isRecording && LIVE_KEYS.includes(event.key))) return;
    event.preventDefault();
    COMMANDS[name](argument);
  });
  document.addEventListener('click', (event) => {
    // A link to the current address causes no change of it.
    const { target } = event;
    if (target instanceof HTMLAnchorElement && target.hash && target.href === location.href) openLink(target.hash);
    const data = targetOf(event, '[data-do]')?.dataset;
    if (data?.do) COMMANDS[data.do](data.with ?? '');
  });
}
