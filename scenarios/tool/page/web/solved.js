// The challenges and exercises that the reader has solved. The browser keeps them for the next visit, where it allows that.

const PLACE = 'schism: solved challenges';

const solved = load();

/** @returns {Set<string>} */
function load() {
  try {
    return new Set(JSON.parse(localStorage.getItem(PLACE) ?? '[]'));
  } catch {
    return new Set(); // no storage, or not ours
  }
}

/** Reports whether a task was solved. @param {string} name */
export function isSolved(name) {
  return solved.has(name);
}

/** Notes that a task is solved. @param {string} name */
export function noteSolved(name) {
  solved.add(name);
  try {
    localStorage.setItem(PLACE, JSON.stringify([...solved]));
  } catch {
    /* then it is known until the page is closed */
  }
}
