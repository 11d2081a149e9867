// The lines that the terminal prints about a recorded run.

/** @import {Printout} from './catalog.js' */
import { make, part, refill } from './dom.js';

/**
 * Returns a line of the summary. A row of a table, which has more than two columns, keeps its shape. Any other line
 * may be a long sentence, and wraps.
 * @param {string} line
 */
function printedLine(line) {
  const columns = line.trim().split(/ {2,}/).length;
  return make('span', { class: columns <= 2 && 'sentence' }, line.replace(/^ {2}/, ''));
}

/** Writes the heading and the result, and hides the parts that need the engine. @param {Printout} printout */
export function writeResult({ command, heading, title, settings, notices, summary, verdict }) {
  document.body.dataset.mode = 'recorded';
  part('stage').setAttribute('aria-label', 'The servers. Enter opens the card of one.');
  refill(part('which'), heading);
  refill(part('given'), ...[title, ...settings].map((text) => make('span', {}, text)));

  part('legend').hidden = false;
  part('legend').after(part('summary')); // above the timeline, a long violation would move it under the pointer
  part('result').hidden = false;
  refill(part('notices'), ...notices.map((text) => make('p', {}, text)));
  refill(part('printout'), ...summary.trimEnd().split('\n').map(printedLine));
  refill(part('digest'), verdict);
  refill(part('again'), command);
}
