// The text below the stage, the buttons beside it, and the verdict.

import { challengeNamed, challengeSpeech } from './challenge.js';
import { stepSpeech, withSteps } from './chapter.js';
import { button, labelled, prose, unbroken } from './controls.js';
import { make, part, refill } from './dom.js';
import { exerciseSpeech } from './exercise.js';
import { isOnStep, isPredicting } from './focus.js';
import { player } from './player.js';
import { TOO_LATE, current, isExercise, isGuided, isUntouched, labelOf, sentenceNow, view } from './state.js';
import { plain } from './terms.js';
import { seconds } from './words.js';

/**
 * The contribution of a chapter or a challenge. Without a text, the sentence of the run is shown.
 * @typedef {{title?: string, text?: string, hasDetails?: boolean, more?: Node[], buttons?: Node[]}} Speech
 */

const WELCOME =
  'These servers keep copies of one record, and the network between them is cut. Only a side with more than half ' +
  'of them, a *quorum*, may commit a change. Drag a server across the cut, and see which side goes on.';

const INVITATION =
  'Five servers kept a record, color = blue, until the network was cut. The three have since deleted it, and the ' +
  'two cannot update it. Drag a server, or click a server or a client.';

const ICONS = {
  back: 'M3 2h2v12H3zM14 2v12L6 8z',
  next: 'M11 2h2v12h-2zM2 2v12l8-6z',
  play: 'M4 2l10 6-10 6z',
  pause: 'M3 2h4v12H3zM9 2h4v12H9z',
};

/** @param {keyof typeof ICONS} name */
const icon = (name) => make('svg', { viewBox: '0 0 16 16', 'aria-hidden': 'true' }, make('path', { d: ICONS[name] }));

/** @returns {Speech} */
function speechNow() {
  const { chapter } = view;
  if (chapter) return withSteps(chapter, isExercise() ? exerciseSpeech(chapter) : stepSpeech(chapter));
  const challenge = challengeNamed();
  if (challenge) return challengeSpeech(challenge);
  if (view.opening) {
    return { text: isUntouched() ? WELCOME : '', buttons: [button('plain main', 'Start the lesson', 'learn')] };
  }
  return isUntouched() ? { title: 'Free play', text: INVITATION } : {};
}

export function drawText() {
  const speech = speechNow();
  const sentence = sentenceNow();
  const time = `Now ${seconds(view.t)}${sentence.at < view.t ? `, last event at ${seconds(sentence.at)}` : ''}`;
  const passing = `${plain(sentence.text).split(/[.:]/)[0]} …`;
  part('notice').hidden = !view.notice;
  refill(
    part('notice'),
    view.notice,
    ...(view.notice === TOO_LATE ? [' ', button('link', 'Start again', 'again')] : []),
  );
  refill(
    part('when'),
    [speech.title, speech.text ? isOnStep() && player.gliding && passing : time].filter(Boolean).join(' · '),
  );
  refill(
    part('history'),
    view.before.length ? button('link', 'Undo', 'undo') : '',
    ' ',
    view.after.length ? button('link', 'Redo', 'redo') : '',
  );
  refill(part('details'), speech.hasDetails ? button('link', 'Details', 'card', 'step 0 0') : '');
  const told = plain(sentence.text) || (view.opening ? sentence.text : '');
  refill(part('say'), ...(speech.text ? prose(speech.text) : [unbroken(told)]));
  refill(part('more'), ...(speech.more ?? []));
  refill(part('guide'), ...(speech.buttons ?? []));
  const play = button(
    isGuided() || view.opening ? 'plain' : 'plain main',
    icon(player.playing ? 'pause' : 'play'),
    'play',
  );
  play.append(player.playing ? 'Pause' : 'Play');
  refill(
    part('player'),
    labelled('Previous event', button('plain icon', icon('back'), 'previous')),
    play,
    labelled('Next event', button('plain icon', icon('next'), 'next')),
  );
  drawChecks();
}

/**
 * Returns the verdict of a film. While the logs are shown, a conflict between them comes before other violations.
 * @param {import('./film.js').Film} film
 */
function verdictOf(film) {
  const check = film.checks.find(({ name }) => name === 'State machine safety');
  if (view.panel !== 'logs' || !check || check.broken > view.t) return current(film.verdict);
  return { broken: true, title: `✕ ${check.name} is violated.`, text: check.detail };
}

/** Draws the verdict and the checks up to the instant that is shown. */
function drawChecks() {
  const verdicts = view.films.map((film) => ({ ...verdictOf(film), label: labelOf(film) }));
  const worst = verdicts.find((v) => v.broken) ?? verdicts.find((v) => !v.title.startsWith('✓'));
  const notable = worst ?? verdicts.find((v) => v.text.includes('stale'));
  const { broken, title, text } = notable ?? verdicts[0];
  const others = verdicts.filter((v) => v.broken && v !== notable);
  part('verdict').classList.toggle('broken', broken);
  const routine = view.chapter && !broken && !text.includes('stale');
  // A text that names its system needs no label.
  const label = worst || !notable || text.includes(notable.label.replace(': ', '')) ? '' : notable.label;
  const words = [
    make('b', {}, `${worst?.label ?? ''}${plain(title)}`),
    routine ? '' : ` ${label}${plain(text)}`,
    ...others.map((v) => make('b', {}, ` ${v.label}${plain(v.title)}`)),
  ];
  refill(part('verdict'), ...(isPredicting() ? [] : words));
  const items = view.films.flatMap((film) =>
    film.checks.map((check) => {
      const failed = check.broken <= view.t;
      return make(
        'li',
        {},
        make('b', {}, `${failed ? '✕' : check.unknown ? '?' : '✓'} ${check.name} (${film.name}): `),
        check.rule,
        ...(failed ? [` ${check.detail} `, button('link', 'Show me', 'goto', check.broken)] : []),
      );
    }),
  );
  refill(part('checks'), ...items);
}
