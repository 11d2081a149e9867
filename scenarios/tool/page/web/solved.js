// The challenges and exercises that the reader has solved. The browser keeps them for the next visit, where it allows that.

/** @import {Experiment} from './experiment.js' */
import { catalog } from './catalog.js';
import { borrows } from './experiment.js';
import { fragment, linkWith } from './fragment.js';
import { view } from './state.js';

const PLACE = 'schism: solved challenges';

/** Returns the key under which the link to the reader's latest solution of a task is kept. @param {string} name */
const placeOf = (name) => `schism: solution of ${name}`;

/** The solved tasks, each with the fragment of its link. That is '' if the browser has only the tick. */
const known = /** @type {Map<string, string>} */ (new Map());

addEventListener('storage', () => known.clear()); // another tab may have cleared the tasks

/** Returns the solved tasks. It reads the storage each time, since another tab may have added to it. */
function solved() {
  try {
    for (const name of JSON.parse(localStorage.getItem(PLACE) ?? '[]')) {
      known.set(name, known.get(name) || (localStorage.getItem(placeOf(name)) ?? ''));
    }
  } catch {
    // There is no storage, or its value is not ours.
  }
  return known;
}

/** Reports whether a task was solved. @param {string} name */
export const isSolved = (name) => solved().has(name);

/** The latest solution. It is noted once, or two tabs would replace each other's link for ever. @type {?Experiment} */
let noted = null;

/** Notes that the current view solves a task. Its link replaces that of an earlier solution. @param {string} name */
export function noteSolved(name) {
  if (noted === view.experiment) return;
  noted = view.experiment;
  solved().set(name, fragment());
  try {
    localStorage.setItem(placeOf(name), fragment());
    localStorage.setItem(PLACE, JSON.stringify([...known.keys()]));
  } catch {
    // Then it is known until the page is closed.
  }
}

/** The key of the number of times that the tasks were cleared. */
export const CLEARED = 'schism: cleared';

let clearings = 0;

/** Returns the number of times that the tasks were cleared. Moves from before the last time are another student's. */
export function timesCleared() {
  try {
    clearings = Math.max(clearings, Number(localStorage.getItem(CLEARED)) || 0);
  } catch {
    // There is no storage.
  }
  return clearings;
}

/** Forgets all solved tasks. */
export function clearSolved() {
  const names = [...solved().keys()];
  known.clear();
  clearings = timesCleared() + 1;
  try {
    localStorage.setItem(CLEARED, String(clearings));
    for (const place of [PLACE, ...names.map(placeOf)]) localStorage.removeItem(place);
  } catch {
    // Then nothing was kept.
  }
}

/**
 * Returns a title for a run that does not rest on the reader's own moves, or '' if it does. Only the latter earns a tick.
 * @param {Experiment} start
 * @param {Experiment} solution the one that the page shows
 */
export function foreignTitle(start, solution) {
  if (view.grade?.solved && borrows(view.experiment, start, solution)) return 'The answer';
  if (!view.experiment.isShared) return '';
  return `A shared run, which ${view.grade?.solved ? 'meets' : 'does not meet'} the goal`;
}

/** Returns the exercises and the challenges, each with its run before the first move and the solution that is shown. */
export const tasks = () => [
  ...catalog.chapters.map(({ name, title, steps, solution }, i) => ({
    name: `chapter ${name}`,
    title: `Exercise ${i + 1}, ${title}`,
    start: steps[steps.length - 1].run,
    solution,
  })),
  ...catalog.challenges.map((c, i) => ({ ...c, title: `Challenge ${i + 1}, ${c.title}` })),
];

/** Returns a text that lists the solved tasks, each with the link of its solution. */
export function summary() {
  const lines = tasks()
    .filter(({ name }) => isSolved(name))
    .map(({ name, title }) => {
      const hash = known.get(name);
      return `${title}\n${hash ? linkWith(hash) : 'No link was kept. Solve it again to get one.'}`;
    });
  return [`Solved: ${lines.length} of ${tasks().length} tasks`, ...lines].join('\n\n');
}
