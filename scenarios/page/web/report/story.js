// The story: what happened, in words. For a violation it is what it needed, otherwise each moment.

import { make, part, refill } from '../dom.js';
import { view } from './view.js';

/** The greatest number of lines; more are left out at the beginning, since runs are read from their end. */
const MOST_LINES = 400;

let shown = null;

/** Writes the story of the run, unless it stands there already, and marks the line of the chosen event. */
export function drawStory() {
  const { run, event } = view;
  const { needed, moments } = run.recording;
  if (shown !== run) {
    shown = run;
    part('storyTitle').textContent = needed.length ? 'What the violation needed' : 'What happened';
    const lines = needed.length
      ? needed
      : moments.map(({ at, text }) => ({ at, text, event: Math.max(1, run.eventsBefore(at + 1)) }));
    const left = Math.max(0, lines.length - MOST_LINES);
    refill(
      part('story'),
      ...(left ? [make('li', {}, `${left} moments before are left out; schism show --format text has them`)] : []),
      ...lines
        .slice(left)
        .map((line) =>
          make(
            'li',
            {},
            make(
              'button',
              { 'data-event': line.event, 'data-key': `line ${line.event}` },
              make('time', {}, (line.at / 1e9).toFixed(6)),
              ` ${line.text}`,
            ),
          ),
        ),
    );
  }
  for (const button of part('story').querySelectorAll('button')) {
    button.toggleAttribute('aria-current', Number(button.dataset.event) === event);
  }
}

/** Writes what the run came to: the violation or the verdict, the checks, and the command that repeats it. */
export function drawHeading() {
  const { recording } = view.run;
  const [violation] = recording.found;
  const wrong =
    recording.checks.find((c) => c.verdict === 'invalid') ?? recording.checks.find((c) => c.verdict !== 'valid');
  part('verdict').textContent = violation ? violation.id : recording.verdict;
  part('verdict').className = recording.verdict;
  part('title').textContent = violation?.detail || wrong?.reason || recording.doc;
  part('which').textContent =
    `${recording.scenario}, seed ${recording.seed}: ${recording.servers} servers, ` +
    `${recording.nodes.length - 1 - recording.servers} clients, ${(recording.end / 1e9).toFixed(1)} s, digest ${recording.digest}`;
  part('again').textContent = recording.again;
  part('repeat').hidden = !recording.again;
  refill(
    part('checks'),
    ...recording.checks.map((c) =>
      make(
        'li',
        {},
        make('b', {}, c.name),
        ` ${c.verdict}: ${c.reason}`,
        ...(c.text && c.verdict !== 'valid' ? [make('pre', {}, c.text)] : []),
      ),
    ),
  );
  part('checked').hidden = !recording.checks.length;
}
