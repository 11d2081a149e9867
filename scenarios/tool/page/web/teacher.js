// The answers on the teacher's sheet. The lesson plans are in index.html.

import { catalog } from './catalog.js';
import { button, prose } from './controls.js';
import { make, part, refill } from './dom.js';

export function writeAnswers() {
  const chapters = catalog.chapters.map(({ title, steps, answers, right, outcome, moves }) =>
    make(
      'li',
      {},
      make('h3', {}, title),
      make('p', {}, ...prose(`${steps.find((step) => step.asks)?.text.replaceAll('*', '')} *${answers[right]}.*`)),
      make('p', {}, ...prose(`${steps.at(-1)?.text} *${outcome}*`)),
      make('p', {}, moves.join(' ')),
    ),
  );
  const challenges = catalog.challenges.map((c) =>
    make(
      'li',
      {},
      make('h3', {}, c.title),
      make('p', {}, ...prose(`${c.task} ${c.question} *${c.answers[c.right]}.* ${c.why}`)),
      make(
        'p',
        {},
        ...c.moves.map((move) => make('span', { class: 'move' }, `${move} `)),
        'Then play. ',
        button('link', 'Show it', 'solution', c.name),
      ),
    ),
  );
  refill(part('outcomes'), ...chapters);
  refill(part('answers'), ...challenges);
}
