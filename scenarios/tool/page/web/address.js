// The address of the page, and the links that the reader opens. lesson/link.go reads links for the command, and must
// agree with openLink.

import { challengeNamed } from './challenge.js';
import { openLinkedStep } from './chapter.js';
import { dialog, field } from './controls.js';
import { part } from './dom.js';
import { isSameRun } from './experiment.js';
import { fragment, identity, linkWith } from './fragment.js';
import { halt } from './player.js';
import { summary } from './solved.js';
import { branch, changed, openFirstScreen, startOver, view } from './state.js';
import { SECOND } from './words.js';

let writing = 0;

/** The current entry of the browser's history. */
let visit = { place: '', hash: '', progress: {} };

/**
 * Writes the address. Each step and each challenge gets an entry in the browser's history, so that Back returns to it.
 * Other changes are written a moment after the last one, since browsers limit how often a page may do so.
 */
export function writeAddress() {
  const last = visit;
  const place = view.chapter ? view.place : (view.experiment.challenge ?? (view.opening ? 'opening' : 'free play'));
  const { guess, guessed, before, after, opening } = view;
  const { isShared, automatic } = view.experiment;
  visit = {
    place,
    hash: fragment(),
    progress: { guess, guessed, before, after, opening, origin: { isShared, automatic } },
  };
  clearTimeout(writing);
  if (last.place && last.place !== place && !following) {
    try {
      history.replaceState(last.progress, '', last.hash);
      history.pushState(visit.progress, '', visit.hash);
    } catch {
      // The limit is reached. The timer writes the address.
    }
  }
  const { hash } = location;
  writing = setTimeout(() => hash === location.hash && history.replaceState(visit.progress, '', visit.hash), 400);
}

let following = false;

/** Shows the view of the address, with the prediction and the moves that the reader had made there. */
export function followAddress() {
  following = true;
  for (const sheet of document.querySelectorAll('dialog')) sheet.close(); // it would hide the change
  openLink(location.hash);
  const { origin, ...progress } = history.state ?? {};
  Object.assign(view, progress);
  // After a reload or Back, the reader's moves are still their own. The runs of the catalog must stay as they are.
  if (location.hash.includes('&schedule=')) Object.assign(view.experiment, origin);
  changed();
  following = false;
}

/**
 * Quotes a word for a POSIX shell. The address of a file may contain an apostrophe.
 * @param {string} word
 */
const shellWord = (word) => `'${word.replaceAll("'", "'\\''")}'`;

/** Offers a link to the current view, and the command that makes its run. */
export function share() {
  const link = linkWith(fragment());
  field('link').value = link;
  field('command').value = `schism run ${shellWord(link)}`;
  field('command').onfocus = () => field('command').select();
  part('local').hidden = !/^(|localhost|127\.0\.0\.1|\[::1\])$/.test(location.hostname);
  offerCopy('share', 'link');
}

/** Offers the list of the solved tasks. */
export function shareSummary() {
  field('list').value = summary();
  offerCopy('solutions', 'list');
}

/** Opens a dialog, and copies the text of its field. @param {string} id @param {'link'|'list'} name */
function offerCopy(id, name) {
  const status = part(`${name}-copied`);
  status.textContent = `Copy this ${name}.`;
  dialog(id).showModal();
  field(name).select();
  navigator.clipboard?.writeText(field(name).value).then(
    () => (status.textContent = `The ${name} is copied.`),
    () => {}, // the reader copies the selected text
  );
}

/**
 * Opens the link in a pasted text. The page writes no link that ends in punctuation, so that belongs to the sentence or
 * the command around it.
 * @param {string} text
 */
export function openPasted(text) {
  if (text.trim()) openLink(text.trim().replace(/[.,;:!?)\]>'"`]+$/, ''));
}

/** Shows the view of a link. A broken link changes nothing, and gets a notice. @param {string} link */
function openLink(link) {
  halt();
  const kept = { ...view };
  const fields = link.slice(link.indexOf('#') + 1).trim();
  if (!fields) return openFirstScreen();
  try {
    openFields(new URLSearchParams(fields));
  } catch (error) {
    halt();
    Object.assign(view, kept, { notice: `This link cannot be opened: ${/** @type {Error} */ (error).message}.` });
    changed();
  }
}

/** The fields that any version of the page has written. */
const FIELD_NAMES = 'v protocol servers seed at seconds schedule run chapter step challenge panel messages switch work';

/** @param {URLSearchParams} fields */
function openFields(fields) {
  const {
    v,
    chapter,
    step = '1',
    protocol,
    servers,
    seed = '1',
    at,
    schedule = '',
    ...rest
  } = Object.fromEntries(fields);
  if (v !== '1' && v !== '2') throw new Error('it is not from this version of the page');
  // Without a field such as "set" or a misspelled "schedule", the page would show another experiment.
  const unknown = [...fields.keys()].find((name) => !FIELD_NAMES.split(' ').includes(name));
  if (unknown !== undefined) throw new Error(`it has the unknown field “${unknown}”`);
  if (chapter) openLinkedStep(chapter, step);
  if (chapter && !protocol) {
    view.panel = rest.panel ?? view.panel;
    view.messages = 'messages' in rest ? rest.messages !== 'off' : view.messages;
    return changed();
  }
  if (!(Number(at) >= 0) || !/^\d+$/.test(seed)) throw new Error('a part of it is missing');
  /** @type {import('./experiment.js').Experiment} */
  const experiment = {
    protocol,
    servers: Number(servers),
    seed,
    schedule,
    seconds: Number(rest.seconds),
    work: fields.getAll('work').map((text) => text.split('\n').filter(Boolean)),
    switches: fields.getAll('switch'),
    challenge: rest.challenge,
    classroom: v === '2',
  };
  const start = chapter ? view.experiment : challengeNamed(rest.challenge ?? '')?.start;
  if (start && !isSameRun(experiment, start)) experiment.isShared = true;
  const layers = { panel: rest.panel ?? '', messages: 'messages' in rest };
  if (chapter) {
    halt();
    Object.assign(view, layers);
    branch(experiment, Number(at) * SECOND);
  } else startOver(experiment, Number(at) * SECOND, layers);
  if (!rest.run || rest.run === identity()) return;
  view.notice =
    'This run differs from the one that was shared: the link was edited, or is from another version of schism.';
  changed();
}
