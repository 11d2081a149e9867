// Elements that several parts of the teaching page use.

import { make, part } from './dom.js';

/**
 * Makes a button that runs a command of commands.js.
 * @param {string} look its classes
 * @param {Node|string} label
 * @param {string} command
 * @param {string|number} [argument]
 */
export function button(look, label, command, argument = '') {
  return make(
    'button',
    { class: look, 'data-do': command, 'data-with': argument, 'data-key': command + argument },
    label,
  );
}

/** Gives an element a name for screen readers. @param {string} name @param {HTMLElement|SVGElement} element */
export function labelled(name, element) {
  element.setAttribute('aria-label', name);
  return element;
}

/**
 * Makes a menu.
 * @param {string} id
 * @param {string} label
 * @param {string[][]} options the value and the text of each
 */
export function menu(id, label, options) {
  const items = options.map(([value, text]) => make('option', { value }, text));
  return make('select', { id, 'data-key': id, 'aria-label': label }, ...items);
}

/**
 * Makes a table.
 * @param {string} caption
 * @param {(Node|string)[]} heads
 * @param {(Node|string)[][]} rows
 */
export function table(caption, heads, rows) {
  return make(
    'table',
    {},
    make('caption', {}, caption),
    make('tr', {}, ...heads.map((head) => make('th', { scope: 'col' }, head))),
    ...rows.map((cells) => make('tr', {}, ...cells.map((cell) => make('td', {}, cell)))),
  );
}

/** Returns a text without a line break in "color = blue". @param {string} text */
export const unbroken = (text) => text.replaceAll(' = ', '\u00a0=\u00a0');

/** Returns a text of the lesson with its *terms* in bold. In a run, an asterisk is data. @param {string} text */
export function prose(text) {
  return unbroken(text)
    .split('*')
    .map((piece, i) => (i % 2 ? make('b', {}, piece) : piece));
}

/** Returns a pale colour for a value that names none. Values that differ in their last digit get distant hues. */
function tintOf(/** @type {string} */ value) {
  const hue = [...value].reduce((sum, letter) => (31 * sum + 137 * letter.charCodeAt(0)) % 360, 0);
  return `hsl(${hue} 45% 78%)`;
}

/**
 * Gives an element the colour that a value names, such as "green". Other values are pale, and "" leaves it empty.
 * @param {HTMLElement|SVGElement} element
 * @param {string} value
 */
export function paintValue(element, value) {
  element.classList.toggle('filled', value !== '');
  element.style.setProperty('--value', CSS.supports('color', value) ? value : tintOf(value));
  return element;
}

/** Returns an input or a menu of the page. @param {string} id */
export const field = (id) => /** @type {HTMLInputElement} */ (part(id));

/** @param {string} id */
export const dialog = (id) => /** @type {HTMLDialogElement} */ (part(id));

/**
 * Returns the element around the target of an event.
 * @param {Event} event
 * @param {string} selector
 * @returns {?HTMLElement}
 */
export const targetOf = (event, selector) => (event.target instanceof Element ? event.target.closest(selector) : null);

/** Returns the size of the root font in pixels. It grows with the window. */
export const rem = () => parseFloat(getComputedStyle(document.documentElement).fontSize);
