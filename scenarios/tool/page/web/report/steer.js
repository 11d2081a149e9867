// Steering: the buttons, keys, pointer and filters of the diagram, and the links to events.

import { make, part, refill } from '../dom.js';
import { kindOf } from './run.js';
import { LEFT } from './sheet.js';
import { choose, look, pan, setFilter, span, view, zoom } from './view.js';

/** The factor of one zoom, and the share of the width of one move. */
const [CLOSER, STEP] = [0.6, 0.2];

/** The distance from which a press of the pointer is a drag and no click, in pixels. */
const DRAG = 4;

/** The action of each key. A button names the key whose action it has. @type {Record<string, () => void>} */
const ACTIONS = {
  '+': () => zoom(CLOSER),
  '=': () => zoom(CLOSER),
  '-': () => zoom(1 / CLOSER),
  0: () => span(0, Infinity),
  ArrowLeft: () => pan(-STEP),
  ArrowRight: () => pan(STEP),
  ',': () => select(view.event - 1),
  '.': () => select(view.event + 1),
  v() {
    look(view.run.recording);
    writeAddress();
  },
};

const writeAddress = () => history.replaceState(null, '', view.event ? `#e${view.event}` : '#');

/** Selects an event, and puts it into the address. @param {number} event */
function select(event) {
  choose(event);
  writeAddress();
}

/** Selects the event in the address, if there is one. */
export function followAddress() {
  choose(Number(/^#e(\d+)$/.exec(location.hash)?.[1]));
}

/** Draws the buttons and the filters. */
export function drawSteering() {
  const { run, filter } = view;
  part('toViolation').hidden = !run.violation;
  part('narrowing').hidden = !run.needed.size;
  /** @type {HTMLInputElement} */ (part('narrow')).checked = filter.narrow;
  /** @type {HTMLInputElement} */ (part('toScale')).checked = filter.toScale;
  part('filters').hidden = filter.narrow;
  const names = [...[...new Set(run.messages.map(kindOf))].sort(), ...run.recording.nodes.slice(1)];
  const boxes = names.map((value) => {
    const box = make('input', { type: 'checkbox', value, checked: !filter.hidden.has(value), 'data-key': value });
    return make('label', {}, box, ` ${value}`);
  });
  refill(part('kinds'), ...boxes);
}

/**
 * Reports whether a key is meant for the diagram. A field keeps its text, and the arrows scroll any other part.
 * @param {KeyboardEvent} press
 */
function isSteering({ key, target, ctrlKey, metaKey, altKey }) {
  if (ctrlKey || metaKey || altKey || !ACTIONS[key]) return false;
  if (key.startsWith('Arrow')) return target === part('diagram');
  return !(target instanceof HTMLInputElement) || target.type === 'checkbox';
}

/** Connects all controls. */
export function useSteering() {
  addEventListener('hashchange', followAddress);
  document.addEventListener('click', (click) => {
    const target = /** @type {Element} */ (click.target);
    ACTIONS[target.closest('[data-do]')?.getAttribute('data-do') ?? '']?.();
    const event = Number(target.closest('[data-event]')?.getAttribute('data-event'));
    if (!event || click.ctrlKey || click.metaKey) return;
    click.preventDefault();
    select(event);
  });
  document.addEventListener('keydown', (press) => {
    if (!isSteering(press)) return;
    press.preventDefault();
    ACTIONS[press.key]();
  });
  part('narrow').addEventListener('change', () => setFilter({ ...view.filter, narrow: !view.filter.narrow }));
  part('toScale').addEventListener('change', () => setFilter({ ...view.filter, toScale: !view.filter.toScale }));
  part('kinds').addEventListener('change', () => {
    const unchecked = [...part('kinds').querySelectorAll('input')].filter((box) => !box.checked);
    setFilter({ ...view.filter, narrow: false, hidden: new Set(unchecked.map((box) => box.value)) });
  });
  usePointer(part('diagram'));
}

/** Lets the reader drag the diagram, and move or zoom it with the wheel. @param {HTMLElement} diagram */
function usePointer(diagram) {
  let last = 0;
  diagram.addEventListener('pointerdown', ({ clientX }) => (last = clientX));
  diagram.addEventListener('pointermove', ({ buttons, clientX, pointerId }) => {
    if (buttons !== 1 || (!diagram.hasPointerCapture(pointerId) && Math.abs(clientX - last) < DRAG)) return;
    diagram.setPointerCapture(pointerId);
    pan((last - clientX) / (diagram.clientWidth - LEFT));
    last = clientX;
  });
  /** @param {WheelEvent} wheel */
  const turn = (wheel) => {
    if (!wheel.ctrlKey && !wheel.shiftKey && Math.abs(wheel.deltaX) <= Math.abs(wheel.deltaY)) return; // the page scrolls
    wheel.preventDefault();
    if (wheel.ctrlKey) zoom(Math.exp(wheel.deltaY / 200), (wheel.clientX - LEFT) / (diagram.clientWidth - LEFT));
    else pan((wheel.deltaX || wheel.deltaY) / diagram.clientWidth);
  };
  diagram.addEventListener('wheel', turn, { passive: false });
}
