// The texts that the terminal prints around its timeline: the settings, the notices and the summary.

import { make, part, refill } from '../dom.js';
import { view } from './view.js';

/** A line of the summary that has a label and a sentence. A row of a table has further columns. */
const SENTENCE = /^ {2}\S+(?: \S+)*(?: {2,}\S+(?: \S+)*)?$/;

/** Writes the settings and the notices above the diagram, and the summary below it. */
export function drawOverview() {
  const { overview, checks } = view.run.recording;
  const settings = overview.settings.length ? [labelledItem('settings', overview.settings.join('; '))] : [];
  refill(part('remarks'), ...settings, ...overview.notices.map((text) => labelledItem('notice', text)));

  // The reader of a failure steps through its events, whose details must stay near the diagram.
  part('state').insertAdjacentElement(view.run.needed.size ? 'afterend' : 'beforebegin', part('results'));
  part('scenario').textContent = overview.title;
  part('scenario').hidden = overview.title === part('title').textContent;
  const lines = overview.summary.trimEnd().split('\n');
  refill(part('summary'), ...lines.map(summaryLine), make('pre', { class: 'sentence' }, overview.verdict));

  const items = checks.map(({ name, verdict, reason, text }) => {
    const evidence = text && verdict !== 'valid' ? [make('pre', {}, text)] : [];
    return labelledItem(name, `${verdict}: ${reason}`, ...evidence);
  });
  refill(part('checks'), ...items);
  part('allChecks').hidden = !items.length;
}

/**
 * @param {string} label
 * @param {(Node|string)[]} content
 */
const labelledItem = (label, ...content) => make('li', {}, make('b', {}, label), ' ', ...content);

/**
 * Returns a line of the summary. A sentence may be broken, but a row scrolls, so that its columns stay aligned.
 * @param {string} line
 */
const summaryLine = (line) => make('pre', { class: SENTENCE.test(line) ? 'sentence' : 'row' }, line.slice(2) || ' ');
