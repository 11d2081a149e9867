// Steering: the mouse, fingers, the keyboard and the buttons of the diagram.

import { make, part, refill } from '../dom.js';
import { eventNear, partAt } from './diagram.js';
import { change, choose, pan, span, view, whole, zoom } from './view.js';

/** How far a step goes: a zoom, and a move as a part of the width. */
const CLOSER = 0.6;
const STEP = 0.2;

/** What the buttons and the keys do. */
const ACTS = {
  closer: () => zoom(CLOSER),
  farther: () => zoom(1 / CLOSER),
  all: () => change(whole(view.run)),
  left: () => pan(-STEP),
  right: () => pan(STEP),
  before: () => choose(Math.max(1, view.event - 1)),
  next: () => choose(Math.min(view.run.count, view.event + 1)),
  violation: () => {
    const [{ at, event }] = view.run.recording.found;
    view.event = event;
    span(at - 0.05e9, at + 0.01e9);
  },
};

const KEYS = {
  '+': 'closer',
  '=': 'closer',
  '-': 'farther',
  0: 'all',
  ArrowLeft: 'left',
  ArrowRight: 'right',
  ',': 'before',
  '.': 'next',
  v: 'violation',
};

/** Draws the buttons and filters as they are now. */
export function drawSteering() {
  const { run, narrow, hidden } = view;
  part('toViolation').hidden = !run.recording.found.length;
  part('narrow').checked = narrow;
  part('narrow').closest('label').hidden = !run.needed.size;
  part('filters').hidden = narrow;
  if (part('kinds').dataset.run !== run.recording.digest) {
    part('kinds').dataset.run = run.recording.digest;
    refill(part('kinds'), ...run.messageKinds().map((kind) => box('kind', kind, kind, !hidden.has(kind))));
    refill(
      part('nodes'),
      ...run.recording.nodes.slice(1).map((name, i) => box('node', i + 1, name, !view.muted.has(i + 1))),
    );
  }
}

function box(what, value, text, checked) {
  return make('label', {}, make('input', { type: 'checkbox', [`data-${what}`]: value, checked }), ` ${text}`);
}

/** Connects everything with which the reader steers. */
export function useSteering() {
  const diagram = part('diagram');
  document.addEventListener('click', ({ target }) => ACTS[target.closest('[data-do]')?.dataset.do]?.());
  diagram.addEventListener('keydown', (event) => {
    const act = !event.ctrlKey && !event.metaKey && !event.altKey && ACTS[KEYS[event.key]];
    if (!act || (act === ACTS.violation && !view.run.recording.found.length)) return;
    event.preventDefault();
    act();
  });
  diagram.addEventListener(
    'wheel',
    (event) => {
      if (!event.ctrlKey && Math.abs(event.deltaX) <= Math.abs(event.deltaY) && !event.shiftKey) return; // the page scrolls
      event.preventDefault();
      if (event.ctrlKey) zoom(Math.exp(event.deltaY / 200), partAt(event.offsetX));
      else pan((event.deltaX || event.deltaY) / diagram.clientWidth);
    },
    { passive: false },
  );
  part('narrow').addEventListener('change', ({ target }) => change({ narrow: target.checked }));
  part('filters').addEventListener('change', ({ target }) => {
    const [set, value] = target.dataset.kind
      ? [view.hidden, target.dataset.kind]
      : [view.muted, Number(target.dataset.node)];
    if (target.checked) set.delete(value);
    else set.add(value);
    change({});
  });
  useDragging(diagram);
}

/** Lets the reader drag the diagram, and choose an event by a click. */
function useDragging(diagram) {
  let last = null;
  let moved = 0;
  diagram.addEventListener('pointerdown', (event) => {
    [last, moved] = [event.clientX, 0];
    diagram.setPointerCapture(event.pointerId);
  });
  diagram.addEventListener('pointermove', (event) => {
    if (last === null) return;
    const way = event.clientX - last;
    moved += Math.abs(way);
    last = event.clientX;
    if (moved > 4) pan(-way / diagram.clientWidth);
  });
  diagram.addEventListener('pointerup', (event) => {
    last = null;
    const found = moved <= 4 && eventNear(event.offsetX, event.offsetY);
    if (found) choose(found);
  });
  diagram.addEventListener('pointercancel', () => {
    last = null;
  });
}
