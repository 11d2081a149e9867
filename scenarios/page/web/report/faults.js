// The faults: the schedule of the case. With an engine, the reader leaves some out or adds others, and runs it again.

import { make, part, refill } from '../dom.js';
import { look } from './view.js';

/** The recording that the page came with. */
let saved = null;

/** Runs a case with another schedule. @type {(text: string, schedule: string) => {recording: object}} */
let openCase = null;

/** Offers the faults of the recording that the page came with. */
export function offerFaults(recording) {
  saved = recording;
  refill(
    part('faults'),
    ...recording.schedule.map((line, i) =>
      make(
        'li',
        {},
        make(
          'label',
          {},
          make('input', {
            type: 'checkbox',
            checked: true,
            value: line,
            disabled: !openCase,
            'data-key': `fault ${i}`,
          }),
          ` ${line}`,
        ),
      ),
    ),
  );
  part('none').hidden = recording.schedule.length > 0;
  part('steer').hidden = !openCase;
  part('noEngine').hidden = !!openCase;
}

/** Lets the reader run the case again with an engine. */
export function useEngine(open) {
  openCase = open;
  offerFaults(saved);
  part('runOn').addEventListener('submit', (event) => {
    event.preventDefault();
    runOn();
  });
  part('back').addEventListener('click', () => {
    part('outcome').textContent = '';
    part('back').hidden = true;
    for (const box of part('faults').querySelectorAll('input')) box.checked = true;
    look(saved);
  });
}

/** Runs the case with the chosen faults, and says how it ended. */
function runOn() {
  const kept = [...part('faults').querySelectorAll('input:checked')].map((box) => box.value);
  const added = part('added').value.trim();
  try {
    const { recording } = openCase(saved.case, [...kept, ...(added ? [added] : [])].join('\n'));
    recording.again = '';
    look(recording);
    const same = recording.digest === saved.digest;
    part('outcome').textContent = same
      ? 'The same run again.'
      : recording.found.length
        ? `Another run, which breaks ${recording.found[0].id}.`
        : `Another run: ${recording.verdict}.`;
    part('back').hidden = same;
  } catch (error) {
    part('outcome').textContent = error.message;
  }
}
