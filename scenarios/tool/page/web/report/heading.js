// The parts of the report that depend on the run alone: its cause, the reference and the commands.

import { make, part, refill } from '../dom.js';
import { lineItem, numberedItem } from './lines.js';
import { view } from './view.js';

/**
 * Fills a list, and hides its section if it is empty.
 * @param {string} id
 * @param {Element[]} children
 */
export function fillSection(id, children) {
  refill(part(id), ...children);
  part(id).closest('section')?.toggleAttribute('hidden', !children.length);
}

/** Writes the headline, the violation, its rule and the steps of its cause, or else the verdict. */
export function drawHeading() {
  const { recording, violation, cause } = view.run;
  const undecided = recording.checks.find((c) => c.verdict !== 'valid');
  const [detail, ...stack] = (violation?.detail || undecided?.reason || recording.overview.title).split('\n');
  part('verdict').textContent = violation?.id ?? recording.verdict;
  part('verdict').className = recording.verdict;
  part('rule').textContent = recording.rule?.rule ?? '';
  part('which').textContent = recording.overview.heading;
  const title = recording.headline ?? detail;
  part('title').textContent = title;
  part('title').classList.toggle('long', title.length > 100);
  part('detail').textContent = detail;
  part('detail').hidden = !recording.headline;
  refill(part('cause'), ...cause.map((step) => numberedItem(step, cause)));
  fillSection('stack', stack.length ? [make('pre', {}, stack.join('\n'))] : []);
}

/**
 * Returns a term with its description.
 * @param {string} term
 * @param {(Node|string)[]} description
 */
const definition = (term, ...description) => [make('dt', {}, term), make('dd', {}, ...description)];

/** Writes the sections below the story. */
export function drawAppendix() {
  const { again, digest, found, commands = [], analyses = [], legend = [] } = view.run.recording;
  fillSection('next', [
    ...[...(again ? [[`Repeat the run (digest ${digest})`, again]] : []), ...commands].flatMap(([title, command]) =>
      definition(title, make('code', {}, command)),
    ),
    ...analyses.flatMap(([title, text]) => definition(title, make('pre', {}, text))),
  ]);
  fillSection(
    'notation',
    legend.map((line) => make('li', {}, line)),
  );
  fillSection(
    'further',
    found.slice(1).map(({ id, detail, at, event }) => lineItem({ at, event, text: `${id}: ${detail}` })),
  );
}
