// Writes links. One names a step of a chapter, or holds an experiment and an instant. In version 2, the experiment has
// the classroom settings; version 1 has not.

/** @import {Chapter, Step} from './catalog.js' */
/** @import {Experiment} from './experiment.js' */
/** @import {Film} from './film.js' */
import { isOnStep } from './focus.js';
import { isUntouched, view } from './state.js';
import { SECOND } from './words.js';

/** Returns the beginnings of the digests of the runs. @param {Film[]} films */
export const identity = (films) => films.map((film) => film.digest.slice(0, 8)).join('-');

/** @param {Chapter} chapter @param {Step} step */
export const fragmentOfStep = (chapter, step) => `#v=2&chapter=${chapter.name}&step=${step.link}`;

/**
 * Returns the fragment of a link to an instant of an experiment.
 * @param {Experiment} x
 * @param {number} t
 * @param {Record<string, string|undefined>} more further fields, of which the empty ones are left out
 */
export function fragmentOfRun(x, t, more) {
  const fields = new URLSearchParams({
    v: x.classroom ? '2' : '1',
    protocol: x.protocol,
    servers: String(x.servers),
    seed: x.seed,
    at: String(t / SECOND),
    seconds: String(x.seconds),
    schedule: x.schedule,
  });
  for (const [name, value] of Object.entries(more)) if (value) fields.set(name, value);
  for (const name of x.switches) fields.append('switch', name);
  for (const lines of x.work) fields.append('work', lines.join('\n'));
  return `#${fields}`;
}

/** Returns the fragment of a link to the current view. */
export function fragment() {
  const { chapter, experiment, panel, messages } = view;
  const step = chapter?.steps[view.step];
  if (view.opening && isUntouched()) return '#';
  if (chapter && step && isOnStep()) {
    return [
      fragmentOfStep(chapter, step),
      panel === step.panel ? '' : `&panel=${panel}`,
      messages === step.messages ? '' : `&messages=${messages ? 'on' : 'off'}`,
    ].join('');
  }
  return fragmentOfRun(experiment, view.t, {
    run: identity(view.films),
    chapter: chapter?.name,
    step: step?.link,
    challenge: experiment.challenge,
    panel,
    messages: messages ? 'on' : '',
  });
}

/** Returns the whole link with a fragment. @param {string} hash */
export const linkWith = (hash) => new URL(hash, location.href).href;
