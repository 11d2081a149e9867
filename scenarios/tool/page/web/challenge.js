// The challenges: a prediction, then the reader's own moves, which the engine grades, and then the explanation.

/** @import {Challenge} from './catalog.js' */
/** @import {Speech} from './telling.js' */
import { catalog } from './catalog.js';
import { answerButtons, feedback } from './chapter.js';
import { button } from './controls.js';
import { make, part, refill } from './dom.js';
import { regroupTo } from './hand.js';
import { glideTo, goTo, halt } from './player.js';
import { foreignTitle, isSolved, noteSolved } from './solved.js';
import { changed, hintNow, isDecided, startOver, view } from './state.js';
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

/** Starts the open challenge again, and keeps the prediction. */
export const restartChallenge = () => openChallenge(view.experiment.challenge ?? '', 'start', view.guess);

/** Restarts the challenge with three servers on one side. @param {string} three their indexes, such as "024" */
export function tryQuorum(three) {
  restartChallenge();
  regroupTo(range(5).map((i) => Number(three.includes(String(i)))));
  if (view.grade?.solved) return glideTo(view.grade.at);
  if (!view.before.length) view.notice = 'These three have committed green, so each of them has it. Try another three.';
  changed();
}

/** @param {Challenge} c @returns {Speech} */
export function challengeSpeech(c) {
  const again = button('plain', 'Restart', 'again');
  const foreign = foreignTitle(c.start, c.solution);
  if (view.grade?.missed && isDecided()) {
    return { title: foreign || '✕ Not solved', text: view.grade.text, buttons: [again] };
  }
  if (isDecided()) {
    const next = catalog.challenges[catalog.challenges.indexOf(c) + 1];
    return {
      title: [foreign || '✓ Solved', feedback(c)].filter(Boolean).join(' · '),
      text: `*${view.grade?.text}* ${c.why}`,
      buttons: [again, ...(next ? [button('plain main', 'Next', 'challenge', next.name)] : [])],
    };
  }
  const acted = view.before.length > 0 || foreign !== '';
  if (view.guess < 0 && !acted)
    return { title: 'Predict', text: `${c.task} *${c.question}*`, more: answerButtons(c.answers) };
  const begun = acted || view.t !== c.begin;
  const advice = view.grade?.solved || view.grade?.missed ? 'Now press Play.' : `Hint: ${hintNow()}`;
  return {
    title: foreign || `Moves: ${view.before.length}, par ${c.par}`,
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
  if (open && view.grade?.solved && isDecided() && !foreignTitle(open.start, open.solution)) noteSolved(open.name);
  const items = catalog.challenges.map((c) =>
    make('li', {}, button('link', c.title, 'challenge', c.name), isSolved(c.name) ? ' ✓ solved' : ''),
  );
  refill(part('challenges'), ...items);
}
