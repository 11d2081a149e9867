// The card of a server, a client, a message or a step, which opens beside it.

/** @import {Card} from './state.js' */
import { button, labelled } from './controls.js';
import { keyed, part, refill } from './dom.js';
import { messageCard, serverCard, stepCard } from './notes.js';
import { halt } from './player.js';
import { clientCard } from './questions.js';
import { changed, view } from './state.js';

/** Returns the button that opens a card. @param {Card} card */
const ownerOf = ({ kind, row, index }) => keyed(`card${kind} ${row} ${index}`);

/** Stops time and opens a card. @param {string} which its kind, row and index, such as "server 0 2" */
export function openCard(which) {
  const [kind, row, index] = which.split(' ');
  halt();
  view.card = { kind, row: Number(row), index: Number(index) };
  view.card.byKey = ownerOf(view.card)?.matches(':focus-visible');
  changed();
  keyed('close')?.focus({ preventScroll: true });
}

/**
 * Closes the card. Only a reader who opened it by a key gets the focus back. After a click, the arrow keys would move
 * the server instead of turning the step.
 */
export function closeCard() {
  if (view.card) (view.card.byKey ? ownerOf(view.card) : part('say'))?.focus({ preventScroll: true });
  view.card = null;
  changed();
}

export function drawCard() {
  const element = part('card');
  const owner = view.card && ownerOf(view.card)?.getBoundingClientRect();
  element.hidden = !owner;
  if (!view.card || !owner) return element.replaceChildren();
  const { kind, row, index } = view.card;
  const content = { server: serverCard, client: clientCard, step: stepCard }[kind] ?? messageCard;
  refill(element, labelled('Close', button('close', '×', 'close')), ...content(view.films[row], index));
  const left = owner.left > innerWidth / 2 ? owner.left - element.offsetWidth - 24 : owner.right + 24;
  element.style.transform = `translateX(${Math.max(8, Math.min(left, innerWidth - element.offsetWidth - 8))}px)`;
}
