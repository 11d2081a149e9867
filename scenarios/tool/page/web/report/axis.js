// The axis of the diagram, which is either to scale or keeps only the order of events.

import { part } from '../dom.js';
import { countBelow, seconds } from './run.js';
import { IDLE, UNIT } from './scene.js';
import { LEFT } from './sheet.js';
import { view } from './view.js';

/** @import { Sheet } from './sheet.js' */

/** The least distance between the times of two events, and between two round times, in pixels. */
const [TICK, ROUND_TICK] = [130, 70];

/** Draws the axis. If that is to scale and shows only a part of the run, a remark says so. @param {Sheet} sheet */
export function drawAxis(sheet) {
  const { scene, from, to } = view;
  const isPart = scene.toScale && (from > 0 || to < scene.length);
  part('visible').hidden = !isPart;
  part('visible').textContent = isPart ? `The whole run lasts ${timeAt(scene.run.recording.end / UNIT)}.` : '';

  if (scene.toScale) drawRoundTimes(sheet);
  else drawTimesOfEvents(sheet);
}

/** Returns the time of a place on an axis that is to scale, such as "2.5 s". @param {number} place */
const timeAt = (place) => `${Number(((place * UNIT) / 1e9).toFixed(3))} s`;

/** Draws times at equal distances of 1, 2 or 5 times a power of ten. @param {Sheet} sheet */
function drawRoundTimes(sheet) {
  const least = Math.max(1, ((view.to - view.from) * ROUND_TICK) / (sheet.width - LEFT));
  const power = 10 ** Math.floor(Math.log10(least));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= least) ?? 10);
  for (let place = Math.ceil(view.from / step) * step; place < view.to; place += step) {
    const x = sheet.xOfPlace(place);
    if (sheet.label(timeAt(place), 'soft', [[x + 4, 9]])) sheet.add('path', { d: `M${x} 2v16`, class: 'tick' });
  }
}

/** Draws the times of some events, and a mark where idle time is left out. @param {Sheet} sheet */
function drawTimesOfEvents(sheet) {
  const { anchors, places } = view.scene;
  const [first, end] = [countBelow(places, view.from), countBelow(places, view.to)];
  let [free, shown] = [0, -1];
  for (let i = first; i < end; i += Math.ceil((end - first) / 500)) {
    const [x, time] = [sheet.x(anchors[i]), view.run.timeOf(anchors[i])];
    if (
      x >= free &&
      time > shown &&
      Number.isInteger(anchors[i]) &&
      sheet.label(`${seconds(time)} s`, 'soft', [[x + 4, 9]])
    ) {
      sheet.add('path', { d: `M${x} 2v16`, class: 'tick uneven' });
      [free, shown] = [x + TICK, time];
    }
    if (i === first) continue;
    const [before, idle] = [sheet.x(anchors[i - 1]), time - view.run.timeOf(anchors[i - 1])];
    if (idle >= IDLE && x - before > 14) {
      const d = `M${(x + before) / 2 - 6} 21l2 -3l3 6l3 -6l3 6l2 -3`;
      sheet.add('path', { d, class: 'idle' }, `${(idle / 1e9).toFixed(3)} s pass`);
    }
  }
}
