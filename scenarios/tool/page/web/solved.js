// The challenges and exercises that the reader has solved. The browser keeps them for the next visit, where it allows that.

/** @import {Experiment} from './experiment.js' */
import { catalog } from './catalog.js';
import { borrows } from './experiment.js';
import { fragment, linkWith } from './fragment.js';
import { view } from './state.js';

const PLACE = 'schism: solved challenges';

/** Returns the key under which the link to the reader's first solution of a task is kept. @param {string} name */
const placeOf = (name) => `schism: solution of ${name}`;

/** The solved tasks, each with the fragment of its link. That is '' if the browser has only the tick. */
const known = /** @type {Map<string, string>} */ (new Map());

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

/** Notes that the current view solves a task. @param {string} name */
export function noteSolved(name) {
  if (solved().get(name)) return;
  known.set(name, fragment());
  try {
    localStorage.setItem(placeOf(name), fragment());
    localStorage.setItem(PLACE, JSON.stringify([...known.keys()]));
  } catch {
    // Then it is known until the page is closed.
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

/** Returns a text that lists the solved tasks, each with the link of its solution. */
export function summary() {
  const tasks = [
    ...catalog.chapters.map(({ name, title }, i) => [`chapter ${name}`, `Exercise ${i + 1}, ${title}`]),
    ...catalog.challenges.map(({ name, title }, i) => [name, `Challenge ${i + 1}, ${title}`]),
  ];
  const lines = tasks
    .filter(([name]) => isSolved(name))
    .map(([name, title]) => {
      const hash = known.get(name);
      return `${title}\n${hash ? linkWith(hash) : 'No link was kept. Solve it again to get one.'}`;
    });
  return [`Solved: ${lines.length} of ${tasks.length} tasks`, ...lines].join('\n\n');
}
