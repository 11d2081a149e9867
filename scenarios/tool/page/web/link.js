// Reads links. lesson/link.go reads them for the command, and must agree with readLink.

/** @import {Chapter} from './catalog.js' */
/** @import {Experiment} from './experiment.js' */
import { catalog } from './catalog.js';
import { isSameRun } from './experiment.js';
import { SECOND } from './words.js';

/**
 * @typedef {object} Link
 * @property {Chapter} [chapter]
 * @property {number} step counts from 0
 * @property {Experiment} [experiment] is missing if the link names only a step
 * @property {number} at
 * @property {string} [run] the identity of the run that was shared
 * @property {string} [panel]
 * @property {boolean} [messages]
 */

export const CUT_SHORT = 'It may have been cut short: ask for the whole link.';

/** The notice for a link whose run has another identity. */
export const DIFFERS =
  'This run differs from the one that was shared: the link was cut short or edited, or is from another version of ' +
  'schism.';

/** The fields that any version of the page has written. */
const FIELD_NAMES = 'v protocol servers seed at seconds schedule run chapter step challenge panel messages switch work';

/**
 * Returns the fragments of the links in a pasted text. One ends at the first character that the page never writes.
 * @param {string} text
 */
export const linksIn = (text) =>
  (text.replaceAll('&amp;', '&').match(/#v=[\w%+*.=&-]*/g) ?? []).map(withoutPunctuation);

/**
 * The page writes no link that ends in punctuation, so that belongs to the sentence or the command around it.
 * @param {string} text
 */
export const withoutPunctuation = (text) => text.trim().replace(/[.,;:!?)\]>'"`]+$/, '');

/**
 * Reads a link, or only its fragment. It returns null for the first screen, and throws an error for a broken link.
 * @param {string} text
 * @returns {?Link}
 */
export function readLink(text) {
  const fields = new URLSearchParams(text.slice(text.indexOf('#') + 1).trim());
  if (!fields.size) return null;
  const { v, protocol, servers, seed = '1', at, schedule = '', step = '1', ...rest } = Object.fromEntries(fields);
  if (v !== '1' && v !== '2') throw new Error('it is not from this version of the page');
  // Without a field such as "set" or a misspelled "schedule", the page would show another experiment.
  const unknown = [...fields.keys()].find((name) => !FIELD_NAMES.split(' ').includes(name));
  if (unknown !== undefined) throw new Error(`it has the unknown field “${unknown}”`);

  const chapter = catalog.chapters.find(({ name }) => name === rest.chapter);
  const index = chapter?.steps.findIndex(({ link }) => link === step) ?? -1;
  if (rest.chapter && index < 0) throw new Error('there is no such chapter or step');
  if (chapter && !protocol) {
    const messages = 'messages' in rest ? rest.messages !== 'off' : undefined;
    return { chapter, step: index, at: 0, panel: rest.panel, messages };
  }

  if (!(Number(at) >= 0) || !/^\d+$/.test(seed)) throw new Error('a part of it is missing');
  /** @type {Experiment} */
  const experiment = {
    protocol,
    servers: Number(servers),
    seed,
    schedule,
    seconds: Number(rest.seconds),
    work: fields.getAll('work').map((lines) => lines.split('\n').filter(Boolean)),
    switches: fields.getAll('switch'),
    challenge: chapter ? undefined : rest.challenge,
    classroom: v === '2',
  };
  const start = chapter?.steps[index].run ?? catalog.challenges.find(({ name }) => name === rest.challenge)?.start;
  if (start && !isSameRun(experiment, start)) experiment.isShared = true;
  const { run, panel = '' } = rest;
  return { chapter, step: index, experiment, at: Number(at) * SECOND, run, panel, messages: 'messages' in rest };
}
