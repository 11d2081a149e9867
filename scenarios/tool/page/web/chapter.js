// The chapters. Each step shows one instant of a run. If the reader leaves that instant, the run's own sentences
// replace the text of the step.

/** @import {Chapter} from './catalog.js' */
/** @import {Speech} from './telling.js' */
import { catalog } from './catalog.js';
import { button } from './controls.js';
import { make, part, refill } from './dom.js';
import { isOnStep } from './focus.js';
import { glideTo, halt, player } from './player.js';
import { isSolved } from './solved.js';
import { isExercise, startOver, view } from './state.js';
import { isTaught } from './terms.js';

/** The instant from which the lesson starts: just before the first write, so that the reader sees it travel. */
const LESSON_START = 0.9e9;

/** Opens a step of a chapter. @param {string} name @param {number} step counts from 0 */
export function openChapter(name, step) {
  const chapter = catalog.chapters.find((c) => c.name === name);
  if (!chapter) return;
  const { run, at, panel, messages } = chapter.steps[step];
  const continues = JSON.stringify(run) === JSON.stringify(view.experiment);
  const begins = view.opening && chapter === catalog.chapters[0] && step === 0;
  const question = chapter.steps.findLastIndex(({ answers }, i) => answers && i <= step);
  const isSameQuestion = question < step && view.guessed === question;
  halt();
  startOver(run, begins ? LESSON_START : continues ? Math.min(view.t, at) : at, {
    chapter,
    step,
    place: `${name} ${step}`,
    panel,
    messages,
    guess: chapter === view.chapter && isSameQuestion ? view.guess : -1,
  });
  glideTo(at);
}

/**
 * Goes to the next step or the one before, across chapters. Returns false if there is none.
 * @param {number} direction
 */
export function turnStep(direction) {
  const all = catalog.chapters.flatMap((chapter) => chapter.steps.map((_, step) => ({ chapter, step })));
  const goal = all[all.findIndex(({ chapter, step }) => chapter === view.chapter && step === view.step) + direction];
  if (goal) openChapter(goal.chapter.name, goal.step);
  scrollTo(0, 0); // on a phone, the buttons can be pressed anywhere on the page
  return Boolean(goal);
}

/** Returns the buttons for a prediction. @param {string[]} answers */
export const answerButtons = (answers) => answers.map((answer, i) => button('plain', answer, 'guess', i));

/** Returns the result of the reader's prediction. @param {{answers?: string[], right: number}} question */
export function feedback({ answers, right }) {
  if (view.guess < 0 || !answers) return '';
  return view.guess === right
    ? 'Your prediction was right.'
    : `The answer is “${answers[right]}”, not “${answers[view.guess]}”.`;
}

/** Returns the text of the current step, or a way back to it. @param {Chapter} chapter @returns {Speech} */
export function stepSpeech(chapter) {
  const { text, details, run, answers } = chapter.steps[view.step];
  const remark = answers ? 'Predict' : view.step > 0 && feedback(chapter.steps[view.step - 1]);
  const fresh = view.step > 0 && JSON.stringify(run) !== JSON.stringify(chapter.steps[view.step - 1].run);
  const basic = isTaught('basic raft') && run.protocol === 'raft' && run.switches.includes('no-pre-vote');
  const title = [fresh && 'New run', remark || (basic && 'Basic Raft')].filter(Boolean).join(' · ');
  // A card stops time, so during a glide it would keep the reader from reaching the step.
  const hasDetails = details !== '' && !player.gliding;
  if (isOnStep()) return { title, text, hasDetails, more: answerButtons(answers ?? []) };
  return { title, more: [button('link', 'Return to the step', 'chapter', `${chapter.name} ${view.step}`)] };
}

/** Adds the number of the step, and the buttons that turn it. @param {Chapter} chapter @param {Speech} speech */
export function withSteps(chapter, speech) {
  const first = chapter === catalog.chapters[0] && view.step === 0;
  const next = !isExercise() ? 'Next' : chapter === catalog.chapters.at(-1) ? 'Challenges' : 'Next chapter';
  return {
    ...speech,
    title: [`Step ${view.step + 1} of ${chapter.steps.length}`, speech.title].filter(Boolean).join(' · '),
    buttons: [...(first ? [] : [button('plain', 'Back', 'backward')]), button('plain main', next, 'forward')],
  };
}

export function drawChapters() {
  const items = catalog.chapters.map((chapter, i) => {
    const item = button('', `${i + 1} `, 'chapter', `${chapter.name} 0`);
    item.append(make('span', {}, chapter.title), isSolved(`chapter ${chapter.name}`) ? make('b', {}, ' ✓') : '');
    item.setAttribute('aria-current', String(chapter === view.chapter));
    return item;
  });
  refill(part('chapters'), ...items);
}
