// The player: time runs between events, and rests on each so that its sentence can be read.

import { isRecording } from './catalog.js';
import { calm } from './dom.js';
import { changed, isGuided, seek, sentenceNow, story, view } from './state.js';
import { SECOND } from './words.js';

export const player = { playing: false, gliding: false, speed: 1 };

/** The duration of a glide from one event to the next, in seconds. */
const GLIDE = 1.8;

/** The seconds that a recording takes at most, without its rests. */
const LONGEST_PLAY = 30;

let frame = 0;

/** Stops time, without drawing. */
export function halt() {
  cancelAnimationFrame(frame);
  player.playing = player.gliding = false;
}

/**
 * Calls advance for each frame until halt, with the seconds since the last one.
 * @param {(passed: number) => void} advance
 */
function animate(advance) {
  let last = 0;
  frame = requestAnimationFrame(function tick(now) {
    frame = requestAnimationFrame(tick);
    advance(last && Math.min(0.1, (now - last) / 1000));
    last = now;
  });
}

/** Returns the instants at which time waits for the reader: a task is decided, or gets another hint. */
const turningPoints = () => view.grade?.hints?.slice(1).map(({ at }) => at) ?? [view.grade?.at ?? 0];

/**
 * Returns the next instant with one of the sentences, a solved challenge, or the end of the run.
 * @param {import('./film.js').Beat[]} beats
 */
function nextStop(beats) {
  const stops = [beats.find((beat) => beat.at > view.t)?.at ?? 0, ...turningPoints()];
  return Math.min(view.films[0].end, ...stops.filter((at) => at > view.t));
}

/** Returns the simulated time that passes in a second. Messages are shown in slow motion. */
function pace() {
  if (!view.messages) return Math.max(0.9 * SECOND, isRecording ? view.films[0].end / LONGEST_PLAY : 0);
  const near = 4e6;
  const busy = view.films.some((film) =>
    film.messages.some((m) => m.sent - near <= view.t && view.t < m.sent + 3 * near),
  );
  return (busy ? 0.02 : 0.2) * SECOND;
}

const timeToRead = () => Math.min(2.5, 0.5 + sentenceNow().text.length * 0.02);

/** Lets time run, after a rest of some seconds. */
function play(rest = 0) {
  halt();
  player.playing = true;
  animate((passed) => {
    rest -= passed * player.speed;
    if (rest > 0 || !passed) return;
    const stop = nextStop(story().filter((beat) => beat.stop || !isRecording));
    const t = calm.matches ? stop : Math.min(stop, view.t + passed * player.speed * pace());
    if (t === view.films[0].end || turningPoints().includes(t)) halt();
    seek(t);
    if (t === stop) rest = timeToRead();
  });
  changed();
}

/** Continues after an action. In a chapter or a challenge, among messages, and at a notice, time waits for the reader. */
export function playOn() {
  if (isGuided() || view.messages || view.notice) goTo(view.t);
  else play(0.5);
}

/** Plays or pauses. At the end it plays from the beginning. */
export function toggle() {
  if (player.playing) return goTo(view.t);
  if (view.t >= view.films[0].end) seek(0);
  play();
}

/** Stops time at an instant. @param {number} t */
export function goTo(t) {
  halt();
  seek(t);
}

/** Runs to an instant. It slows down at each new leader and each commit on the way. @param {number} goal */
export function glideTo(goal) {
  if (calm.matches || goal <= view.t) return goTo(goal);
  const passing = story().filter(({ at, kind }) => view.t < at && at < goal && ['lead', 'commit'].includes(kind));
  const stops = [view.t, ...new Set(passing.map(({ at }) => at)), goal];
  let legs = 0;
  halt();
  player.gliding = true;
  animate((passed) => {
    legs += (passed * player.speed) / GLIDE;
    const [from, to] = stops.slice(Math.floor(legs));
    if (to === undefined) return goTo(goal);
    // A leg begins with a rest on the event that has just happened.
    const share = legs < 1 ? legs : Math.max(0, 2 * (legs % 1) - 1);
    seek(to - (to - from) * (1 - share) ** 3);
  });
  changed();
}

export const nextEvent = () => goTo(nextStop(story()));

export const previousEvent = () => goTo(story().findLast((beat) => beat.at < view.t)?.at ?? 0);

/** Goes to the next event of a kind. @param {string} kind */
export const jump = (kind) => goTo(story().find((beat) => beat.kind === kind && beat.at > view.t)?.at ?? view.t);
