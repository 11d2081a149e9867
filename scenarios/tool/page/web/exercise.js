// The exercise at the end of a chapter. The engine grades the reader's run, and the page then gives the answer.

/** @import {Chapter} from './catalog.js' */
/** @import {Speech} from './telling.js' */
import { openChapter } from './chapter.js';
import { button } from './controls.js';
import { make } from './dom.js';
import { isOnStep } from './focus.js';
import { glideTo } from './player.js';
import { foreignTitle, noteSolved } from './solved.js';
import { branch, hintNow, isDecided, view } from './state.js';

/** Plays the solution of the open exercise. */
export function showAnswer() {
  if (!view.chapter) return;
  openChapter(view.chapter.name, view.step);
  branch(view.chapter.solution, view.chapter.steps[view.step].at);
  glideTo(view.grade?.at ?? view.t);
}

/** Returns the result of the reader's attempt, or the task with a hint. @param {Chapter} chapter @returns {Speech} */
export function exerciseSpeech({ name, steps, solution, outcome }) {
  const { grade } = view;
  const task = steps[view.step].text;
  const again = button('plain', 'Try again', 'chapter', `${name} ${view.step}`);
  const answer = button('plain', 'Show the answer', 'answer');
  const foreign = foreignTitle(steps[view.step].run, solution);
  if (foreign && grade?.solved) return { title: foreign, text: `*${grade.text}* ${outcome}`, more: [again] };
  if (grade?.solved && isDecided()) {
    noteSolved(`chapter ${name}`);
    return { title: '✓ Solved', text: `*${grade.text}* ${outcome}`, more: [again] };
  }
  if (grade && isDecided()) return { title: foreign || '✕ Not solved', text: grade.text, more: [again, answer] };
  if (isOnStep()) return { title: 'Your turn', text: task, more: [answer] };
  // An attempt that is not decided yet gets the same advice, whether it will succeed or not.
  const advice = !grade ? '' : grade.solved || grade.missed ? 'Press Play when you are ready.' : `Hint: ${hintNow()}`;
  for (const element of [again, answer]) element.setAttribute('class', 'link');
  const more = [make('p', {}, `${task} `, make('b', {}, advice), ' ', again, ' · ', answer)];
  return { title: foreign || 'Your turn', more };
}
