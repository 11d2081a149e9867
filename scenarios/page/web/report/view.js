// The view: what part of which run the reader looks at, and what is chosen. Everything that draws hears of changes.

import { Run } from './run.js';

/** The shortest time that the diagram can show across its width, in nanoseconds. */
const SHORTEST = 20_000;

/** The room before the first and behind the last event, as a part of the run. */
const MARGIN = 0.01;

export const view = {
  /** @type {Run} */
  run: null,
  // The times at the left and the right edge of the diagram, in nanoseconds.
  from: 0,
  to: 0,
  // The chosen event, 0 for none.
  event: 0,
  // Whether only messages that the violation needed are shown.
  narrow: false,
  /** The kinds of messages that are left out. @type {Set<string>} */
  hidden: new Set(),
  /** Nodes whose messages are left out. @type {Set<number>} */
  muted: new Set(),
};

const listeners = [];

/** Calls a function after each change. */
export function watch(listener) {
  listeners.push(listener);
}

/** Changes the view, and tells everything that draws. */
export function change(values) {
  Object.assign(view, values);
  for (const listener of listeners) listener();
}

/** Shows a recording from the beginning. */
export function look(recording) {
  const run = new Run(recording);
  const [violation] = recording.found;
  change({ run, event: violation?.event ?? 0, narrow: recording.needed.length > 0, ...whole(run) });
}

/** Returns the edges that show all of a run. */
export function whole(run) {
  return { from: -run.end * MARGIN, to: run.end * (1 + MARGIN) };
}

/** Shows a time span, as far as the run goes. */
export function span(from, to) {
  const all = whole(view.run);
  const length = Math.min(Math.max(to - from, SHORTEST), all.to - all.from);
  const start = Math.min(Math.max(from, all.from), all.to - length);
  change({ from: start, to: start + length });
}

/** Zooms by a factor; what is at the given part of the width stays there. */
export function zoom(factor, part = 0.5) {
  const length = (view.to - view.from) * factor;
  const fixed = view.from + part * (view.to - view.from);
  span(fixed - part * length, fixed + (1 - part) * length);
}

/** Moves by a part of the width. */
export function pan(part) {
  const way = part * (view.to - view.from);
  span(view.from + way, view.to + way);
}

/** Chooses an event, and moves it into sight. */
export function choose(event) {
  const t = view.run.timeOf(event);
  const length = view.to - view.from;
  view.event = event;
  if (t < view.from || t > view.to) span(t - length / 2, t + length / 2);
  else change({});
}

/** Tells whether the diagram shows the message that arrives in an event. */
export function isShown(event) {
  const { run, hidden, muted, narrow } = view;
  return (
    run.isMessage(event) &&
    (narrow
      ? run.needed.has(event)
      : !hidden.has(run.kindOf(event)) && !muted.has(run.nodeOf(event)) && !muted.has(run.senderOf(event)))
  );
}
