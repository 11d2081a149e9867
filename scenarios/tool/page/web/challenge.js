// The challenges: a prediction, then the reader's own moves, which the engine grades, and then the explanation.

/** @import {Challenge} from './catalog.js' */
/** @import {Speech} from './telling.js' */
import { catalog } from './catalog.js';
import { answerButtons, feedback } from './chapter.js';
import { button } from './controls.js';
import { make, part, refill } from './dom.js';
import { borrows } from './experiment.js';
import { regroupTo } from './hand.js';
import { glideTo, goTo, halt } from './player.js';
import { isSolved, noteSolved } from './solved.js';
import { hintNow, isDecided, startOver, view } from './state.js';
import { range } from './words.js';

/** Returns a challenge, by default the open one. */
export const challengeNamed = (name = view.experiment.challenge) => catalog.challenges.find((c) => c.name === name);

/** @param {string} name @param {'start'|'solution'} run */
export function openChallenge(name, run, guess = -1) {
  const c = challengeNamed(name);
  if (!c) return;
  halt();
  startOver({ ...c[run], challenge: name }, c.begin, { panel: c.panel, guess });
  if (view.grade?.solved) goTo(view.grade.at);
}

/** Restarts the challenge with three servers on one side. @param {string} three their indexes, such as "024" */
export function tryQuorum(three) {
  openChallenge(view.experiment.challenge ?? '', 'start', view.guess);
  regroupTo(range(5).map((i) => Number(three.includes(String(i)))));
  if (view.grade?.solved) glideTo(view.grade.at);
}

/** Reports whether the run rests on the teacher's solution. @param {Challenge} c */
const isShown = (c) => borrows(view.experiment, c.start, c.solution);

/** @param {Challenge} c @returns {Speech} */
export function challengeSpeech(c) {
  const again = button('plain', 'Restart', 'challenge', c.name);
  if (view.grade?.missed && isDecided()) return { title: '✕ Not solved', text: view.grade.text, buttons: [again] };
  if (isDecided()) {
    const next = catalog.challenges[catalog.challenges.indexOf(c) + 1];
    return {
      title: [isShown(c) ? 'The answer' : '✓ Solved', feedback(c)].filter(Boolean).join(' · '),
      text: `*${view.grade?.text}* ${c.why}`,
      buttons: [again, ...(next ? [button('plain main', 'Next', 'challenge', next.name)] : [])],
    };
  }
  const acted = view.before.length > 0;
  if (view.guess < 0 && !acted) return { title: 'Predict', text: `${c.task} *${c.question}*`, more: answerButtons(c) };
  const begun = acted || view.t !== c.begin;
  const advice = view.grade?.solved || view.grade?.missed ? 'Now press Play.' : `Hint: ${hintNow()}`;
  return {
    title: `Moves: ${view.before.length}, par ${c.par}`,
    text: begun ? '' : c.task,
    more: [
      begun
        ? make('p', {}, `${c.task} `, make('b', {}, advice))
        : make('p', {}, 'Drag a server sideways, or click a server or a client. Time waits until you press Play.'),
    ],
    buttons: [again],
  };
}

/** Lists the challenges. One counts as solved only after the reader's own moves. */
export function drawChallenges() {
  const open = challengeNamed();
  if (open && view.grade?.solved && isDecided() && view.before.length && !isShown(open)) noteSolved(open.name);
  const items = catalog.challenges.map((c) =>
    make('li', {}, button('link', c.title, 'challenge', c.name), isSolved(c.name) ? ' ✓ solved' : ''),
  );
  refill(part('challenges'), ...items);
}
