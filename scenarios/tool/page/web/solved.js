// The challenges and exercises that the reader has solved. The browser keeps them for the next visit, where it allows that.

const PLACE = 'schism: solved challenges';

/** @type {Set<string>} */
const known = new Set();

/** Returns the solved tasks. It reads the storage each time, since another tab may have added to it. */
function solved() {
  try {
    for (const name of JSON.parse(localStorage.getItem(PLACE) ?? '[]')) known.add(name);
  } catch {
    // There is no storage, or its value is not ours.
  }
  return known;
}

/** Reports whether a task was solved. @param {string} name */
export const isSolved = (name) => solved().has(name);

/** Notes that a task is solved. @param {string} name */
export function noteSolved(name) {
  try {
    localStorage.setItem(PLACE, JSON.stringify([...solved().add(name)]));
  } catch {
    known.add(name); // then it is known until the page is closed
  }
}
