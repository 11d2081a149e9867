// The faults of links, and their menu on the card of a server.

import { button, field, menu } from './controls.js';
import { make } from './dom.js';
import { nodeSet } from './experiment.js';
import { sideOfEach } from './state.js';
import { range, serverName } from './words.js';

/**
 * The text in the menu, the mark on the stage, and the faults.
 * @type {Record<string, {text: string, mark: string, faults: string[]}>}
 */
export const TROUBLES = {
  cut: { text: 'never arrive', mark: '✕', faults: ['cut LINK'] },
  loss: { text: 'get lost half of the time', mark: 'lossy', faults: ['links LINK loss 50%'] },
  latency: { text: 'take 400 ms', mark: 'slow', faults: ['links LINK latency 400ms'] },
  duplicate: { text: 'arrive twice', mark: 'twice', faults: ['links LINK duplicate 100% within 50ms'] },
  reorder: { text: 'overtake each other', mark: 'mixed', faults: ['links LINK reorder 50% within 200ms'] },
  none: { text: 'arrive normally', mark: '', faults: ['mend LINK', 'reset links LINK'] },
};

/** Returns the menus for the links of a server within its side. They read as a command. @param {number} i */
export function linkMenu(i) {
  const side = sideOfEach();
  const others = range(side.length)
    .filter((j) => j !== i && side[j] === side[i])
    .map(serverName);
  if (!others.length) return '';
  const name = serverName(i);
  return make(
    'p',
    { class: 'menus' },
    'Make messages ',
    menu('direction', 'Direction', [
      [`OTHER -> ${name}`, `to ${name} from`],
      [`${name} -> OTHER`, `from ${name} to`],
    ]),
    ' ',
    menu('other', 'Other server', [[nodeSet(others), 'the others'], ...others.map((other) => [other, other])]),
    ' ',
    menu(
      'trouble',
      'What happens to them',
      Object.entries(TROUBLES).map(([key, { text }]) => [key, text]),
    ),
    ' ',
    button('plain', 'Apply', 'impair'),
  );
}

/** Returns the faults that the menus describe. */
export function chosenLinkFaults() {
  const link = field('direction').value.replace('OTHER', field('other').value);
  return TROUBLES[field('trouble').value].faults.map((fault) => fault.replace('LINK', link));
}
