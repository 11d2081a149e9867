// The teacher's check of a list that a student has handed in. Only the links count: the text around them proves nothing.

import { dialog, field } from './controls.js';
import { make, part, refill } from './dom.js';
import { borrows } from './experiment.js';
import { identity } from './fragment.js';
import { CUT_SHORT, DIFFERS, linksIn, readLink } from './link.js';
import { tasks } from './solved.js';
import { outcomeOf } from './state.js';

/** The greatest number of links in a list. The page stands still while it runs them. */
const MOST_LINKS = 100;

/** @typedef {{title: string, text: string, isSolved?: boolean}} Mark */

/** Runs a link, and returns its mark. It throws an error for a broken link. @param {string} hash @returns {Mark} */
function gradeLink(hash) {
  const { chapter, step, experiment, run } = readLink(hash) ?? {};
  const exercise = chapter && step === chapter.steps.length - 1 ? chapter.name : undefined;
  const task = tasks().find(({ name }) => name === (exercise ? `chapter ${exercise}` : experiment?.challenge));
  if (!experiment || !task) return { title: 'A link', text: `✕ It has no run of a task. ${CUT_SHORT}` };

  const { title, start, solution } = task;
  const { films, grade } = outcomeOf({ ...experiment, exercise });
  const remark = run && run !== identity(films) ? ` ${DIFFERS}` : '';
  if (!grade?.solved) return { title, text: `✕ It does not meet the goal.${remark}` };
  if (borrows(experiment, start, solution)) return { title, text: '✕ It is the answer that the page shows.' };
  return { title, text: `✓ It meets the goal.${remark}`, isSolved: true };
}

/** @param {string} hash @returns {Mark} */
function markLink(hash) {
  try {
    return gradeLink(hash);
  } catch (error) {
    return { title: 'A link', text: `✕ It cannot be opened: ${/** @type {Error} */ (error).message}. ${CUT_SHORT}` };
  }
}

/** Shows which runs of a pasted list meet their goals. @param {string} text */
export function markList(text) {
  field('handed-in').value = text;
  field('handed-in').oninput = () => ['marks', 'marked'].forEach((id) => refill(part(id))); // they are of another list
  dialog('share').close();
  dialog('marking').showModal();

  const links = [...new Set(linksIn(text))]; // a mail program may repeat each link
  const marks = links.length > MOST_LINKS ? [] : links.map(markLink);
  const items = marks.map((mark, i) =>
    make('li', {}, make('b', {}, make('a', { href: links[i] }, mark.title)), mark.text),
  );
  refill(part('marks'), ...items);

  const solved = new Set(marks.filter(({ isSolved }) => isSolved).map(({ title }) => title));
  const refusal = links.length ? `A list may have at most ${MOST_LINKS} links.` : 'Paste a list with links.';
  refill(part('marked'), marks.length ? `Solved: ${solved.size} of ${tasks().length} tasks` : refusal);
}
