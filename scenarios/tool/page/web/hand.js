// Moves servers and clients across the cut, by pointer and by keyboard.

import { targetOf } from './controls.js';
import { part } from './dom.js';
import { moveClient, regroup } from './experiment.js';
import { goTo, playOn } from './player.js';
import { layoutNow } from './stage.js';
import { act, changed, current, sideOfEach, view } from './state.js';

/** The pixels that a pointer may move in a click. */
const SLACK = 8;

/** The server under the pointer, while its button is down. @type {?{element: HTMLElement, x: number, y: number}} */
let grip = null;

/** Whether the last press was a drag, whose click opens no card. */
let dragged = false;

/** Returns the index of a server or a client, the last word of its card's name. @param {HTMLElement} element */
const indexOf = (element) => Number(element.dataset.with?.split(' ')[2]);

/** Returns the sides after a server has moved to side k. @param {HTMLElement} server @param {number} k */
const movedTo = (server, k) => sideOfEach().with(indexOf(server), k);

/** Brings the servers to new sides. @param {number[]} side any numbers, which order the sides from left to right */
export function regroupTo(side) {
  const used = [...new Set(side)].sort((a, b) => a - b);
  const next = side.map((k) => used.indexOf(k));
  if (next.join() === sideOfEach().join()) return changed();
  view.moved = true;
  act(regroup(view.experiment, next));
  playOn();
}

/** @param {PointerEvent} event */
function take(event) {
  const element = targetOf(event, '.server');
  if (!element || event.button) return;
  element.setPointerCapture(event.pointerId);
  grip = { element, x: event.clientX, y: event.clientY };
  dragged = false;
}

/** In a healthy network, a drag makes a new side in its direction. @param {PointerEvent} event */
function carry({ clientX, clientY }) {
  if (!grip || (!dragged && Math.hypot(clientX - grip.x, clientY - grip.y) < SLACK)) return;
  dragged = true;
  const { left, top } = part('stage').getBoundingClientRect();
  const cuts = layoutNow().edges.slice(1, -1);
  grip.element.classList.add('held');
  grip.element.style.transform = `translate(${clientX - left}px,${clientY - top}px) scale(1.08)`;
  view.held = movedTo(
    grip.element,
    cuts.length ? cuts.filter((x) => x < clientX - left).length : Math.sign(clientX - grip.x),
  );
  view.card = null;
  goTo(view.t);
}

/** @param {PointerEvent} event */
function putDown(event) {
  const side = view.held;
  grip?.element.classList.remove('held');
  if (side) grip?.element.blur(); // the arrow keys go on turning the steps
  grip = view.held = null;
  if (side) regroupTo(event.type === 'pointerup' ? side : sideOfEach());
}

/** Returns -1 for the left arrow key, and 1 for the right one. @param {KeyboardEvent} event */
const directionOf = (event) => ({ ArrowLeft: -1, ArrowRight: 1 })[event.key];

/** @param {KeyboardEvent} event */
function keyOnServer(event) {
  const element = targetOf(event, '.server');
  const step = directionOf(event);
  if (!element || !step) return;
  event.preventDefault();
  const side = sideOfEach();
  const goal = side[indexOf(element)] + step;
  if (side.includes(goal) || !side.includes(1)) regroupTo(movedTo(element, goal));
}

/** The client under the pointer, while its button is down. @type {?{element: HTMLElement, x: number}} */
let heldClient = null;

/**
 * Moves a client to the neighbouring side. Beyond the last side, it is cut off from all servers, and from there it
 * returns to the first side.
 * @param {HTMLElement} element
 * @param {number} direction
 */
function shiftClient(element, direction) {
  const client = indexOf(element);
  const home = current(view.films[0].network).homes[client];
  act(moveClient(client, sideOfEach(), home < 0 ? 0 : home + direction));
  playOn();
}

/** @param {KeyboardEvent} event */
function keyOnClient(event) {
  const element = targetOf(event, 'button');
  const direction = directionOf(event);
  if (!element || !direction) return;
  event.preventDefault();
  shiftClient(element, direction);
}

function useClients() {
  const clients = part('clients');
  clients.addEventListener('keydown', keyOnClient);
  clients.addEventListener('pointerdown', (event) => {
    const element = targetOf(event, 'button');
    if (!element || event.button) return;
    goTo(view.t); // while time stands still, the button is not replaced
    heldClient = element.isConnected ? { element, x: event.clientX } : null;
    heldClient?.element.setPointerCapture(event.pointerId);
    dragged = false;
  });
  clients.addEventListener('pointermove', ({ clientX }) => {
    if (!heldClient || (!dragged && Math.abs(clientX - heldClient.x) < SLACK)) return;
    dragged = true;
    heldClient.element.style.translate = `${clientX - heldClient.x}px`;
  });
  clients.addEventListener('pointerup', ({ clientX }) => {
    if (heldClient && dragged) {
      heldClient.element.blur();
      shiftClient(heldClient.element, Math.sign(clientX - heldClient.x));
    }
    heldClient = null;
  });
  clients.addEventListener('pointercancel', () => {
    heldClient = null;
    changed();
  });
  clients.addEventListener('click', (event) => dragged && event.detail && event.stopPropagation());
}

export function useHand() {
  useClients();
  const things = part('things');
  things.addEventListener('pointerdown', take);
  things.addEventListener('pointermove', carry);
  things.addEventListener('pointerup', putDown);
  things.addEventListener('pointercancel', putDown);
  things.addEventListener('click', (event) => dragged && event.detail && event.stopPropagation());
  things.addEventListener('keydown', keyOnServer);
  part('mail').addEventListener('pointerdown', () => goTo(view.t)); // a moving message would slip from under the click
}
