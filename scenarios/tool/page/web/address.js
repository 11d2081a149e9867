// The address of the page, and the places that the reader opens.

import { openChapter } from './chapter.js';
import { dialog, field } from './controls.js';
import { part } from './dom.js';
import { fragment, identity, linkWith } from './fragment.js';
import { CUT_SHORT, DIFFERS, readLink } from './link.js';
import { halt } from './player.js';
import { summary, timesCleared } from './solved.js';
import { branch, changed, openFirstScreen, panelWith, startOver, view } from './state.js';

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
    progress: { guess, guessed, before, after, opening, origin: { isShared, automatic }, cleared: timesCleared() },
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

/**
 * Opens a place: a step, a challenge or the view of a link. It brings the stage into view, with the focus just before
 * the buttons of a prediction.
 * @param {() => void} change changes the view
 */
export function openPlace(change) {
  halt();
  for (const sheet of document.querySelectorAll('dialog')) sheet.close();
  change();
  scrollTo(0, 0);
  part('say').focus({ preventScroll: true });
}

let following = false;

/** Shows the view of the address, with the prediction and the moves that the reader had made there. */
export function followAddress() {
  following = true;
  openLink(location.hash);
  const { origin, cleared, ...progress } = history.state ?? {};
  if (cleared === timesCleared()) {
    Object.assign(view, progress);
    // After a reload or Back, the reader's moves are still their own. The runs of the catalog must stay as they are.
    if (location.hash.includes('&schedule=')) Object.assign(view.experiment, origin);
  }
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
  part(`${name}-local`).hidden = !/^(|localhost|127\.0\.0\.1|\[::1\])$/.test(location.hostname);
  dialog(id).showModal();
  field(name).setSelectionRange(0, field(name).value.length, 'backward');
  field(name).scrollTo(0, 0);
  navigator.clipboard?.writeText(field(name).value).then(
    () => (status.textContent = `The ${name} is copied.`),
    () => {}, // the reader copies the selected text
  );
}

/**
 * Shows the view of a link. A broken link gets the first screen with a notice, since the view before it would pass for
 * that of the link.
 * @param {string} text
 */
export function openLink(text) {
  openPlace(() => {
    try {
      showLink(text);
    } catch (error) {
      halt();
      openFirstScreen();
      view.notice = `This link cannot be opened: ${/** @type {Error} */ (error).message}. ${CUT_SHORT}`;
    }
    changed();
  });
}

/** @param {string} text */
function showLink(text) {
  const link = readLink(text);
  if (!link) return openFirstScreen();
  const { chapter, step, experiment, at, run, panel, messages } = link;
  if (chapter) openChapter(chapter.name, step);
  if (experiment) {
    halt();
    if (chapter) branch(experiment, at);
    else startOver(experiment, at);
  }
  view.panel = panelWith(panel ?? view.panel);
  view.messages = messages ?? view.messages;
  if (run && run !== identity(view.films)) view.notice = DIFFERS;
}
