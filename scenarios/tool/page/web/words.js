// Numbers, names and times as the page spells them.

/** The numbers of servers as words. */
export const COUNT = ['no', 'one', 'two', 'three', 'four', 'five', 'six', 'seven', 'eight', 'nine'];

/** A second in nanoseconds, the unit of all times. */
export const SECOND = 1e9;

/** @param {number} i counts from 0 */
export const serverName = (i) => `n${i + 1}`;

/** Returns a time as "5.062 s". @param {number} t */
export const seconds = (t) => `${(t / SECOND).toFixed(3)} s`;

/** Returns the numbers from 0 to count - 1. @param {number} count */
export const range = (count) => Array.from({ length: count }, (_, i) => i);
