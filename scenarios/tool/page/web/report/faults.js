// The schedule of the case, in a report with an engine: the reader can leave out faults or add one, and run it again.

import { make, part, refill } from '../dom.js';
import { drawComparison } from './story.js';
import { look } from './view.js';

/** @import { Recording } from './recording.js' */
/** @typedef {(text: string, schedule: string) => {recording: Recording}} OpenCase */

/** Lists the faults that happened up to the violation. The others stay in the schedule. @param {Recording} saved */
function offerFaults({ schedule, applied = [], found }) {
  const items = schedule.flatMap((line, i) => {
    if (!applied[i] || applied[i] > (found[0]?.event ?? Infinity)) return [];
    const box = make('input', { type: 'checkbox', checked: true, value: i });
    return [make('li', {}, make('label', {}, box, ` ${line}`))];
  });
  refill(part('faults'), ...items);
  part('none').hidden = items.length > 0;
  part('whatIf').hidden = false;
}

/**
 * Lets the reader run the saved case again.
 * @param {Recording} saved
 * @param {OpenCase} open
 */
export function useEngine(saved, open) {
  offerFaults(saved);
  part('runOn').addEventListener('submit', (event) => {
    event.preventDefault();
    try {
      refill(part('outcome'), ...runAgain(saved, open));
    } catch (error) {
      // The number counts the lines of the whole schedule, but the reader has typed only one.
      part('outcome').textContent = /** @type {Error} */ (error).message.replace(/line \d+(, |: )/, '');
    }
  });
  part('runOn').addEventListener('reset', () => {
    part('outcome').textContent = '';
    part('back').hidden = true;
    look(saved);
  });
}

/**
 * Shows the run with the chosen faults, and returns its result.
 * @param {Recording} saved
 * @param {OpenCase} open
 */
function runAgain(saved, open) {
  const omitted = [...part('faults').querySelectorAll('input')].filter((box) => !box.checked).map((box) => box.value);
  const kept = saved.schedule.filter((_, i) => !omitted.includes(String(i)));
  const added = /** @type {HTMLInputElement} */ (part('added')).value;
  const { recording } = open(saved.case, [...kept, added].join('\n').trim());
  const same = recording.digest === saved.digest;
  look(same ? saved : recording);
  part('back').hidden = same;
  if (same) return ['The same run again.'];
  drawComparison('The saved run', { text: '', moments: saved.moments });
  const [found] = recording.found;
  const file = { href: `data:text/plain,${encodeURIComponent(recording.case)}`, download: 'what-if.txtar' };
  return [
    found ? `Another run, which breaks ${found.id}.` : `Another run: ${recording.verdict}.`,
    ' To repeat it, ',
    make('a', file, 'save its case'),
    ' and run ',
    make('code', {}, `schism replay ${file.download}`),
  ];
}
