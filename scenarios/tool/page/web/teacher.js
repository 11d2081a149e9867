// The tasks and the answers on the teacher's sheet. The lesson plans are in index.html.

/** @import {Challenge, Chapter} from './catalog.js' */
import { catalog } from './catalog.js';
import { button, prose } from './controls.js';
import { make, part, refill } from './dom.js';
import { fragmentOfRun, fragmentOfStep } from './fragment.js';

/** @param {Challenge} c */
const fragmentOfChallenge = (c) => fragmentOfRun(c.start, c.begin, { challenge: c.name, panel: c.panel });

/** Returns a part that the worksheet leaves out. @param {...(Node|string)} children */
const answer = (...children) => make('span', { class: 'answer' }, ' ', ...children);

/**
 * Returns a prediction: its choices for the worksheet, and the right one for the teacher.
 * @param {{answers?: string[], right: number}} question
 */
const choices = ({ answers = [], right }) => [
  make('span', { class: 'blank' }, ...answers.map((text) => make('span', {}, `☐\u00a0${text}`))),
  answer(make('b', {}, `${answers[right]}.`)),
];

const roomToWrite = () => make('span', { class: 'blank lines' });

/** @param {Chapter} chapter */
function chapterOnSheet(chapter) {
  const { title, steps, outcome, moves } = chapter;
  const tasks = steps.flatMap((step, i) => {
    const link = make('a', { href: fragmentOfStep(chapter, step) }, `Step ${i + 1}`);
    const task = [link, `: ${step.text.replaceAll('*', '')}`];
    if (step.answers) return make('p', {}, ...task, ...choices(step));
    if (i + 1 < steps.length) return [];
    return make('p', {}, ...task, roomToWrite(), answer(...prose(`*${outcome}* ${moves.join(' ')}`)));
  });
  return make('li', {}, make('h3', {}, make('a', { href: fragmentOfStep(chapter, steps[0]) }, title)), ...tasks);
}

/** @param {Challenge} c */
const challengeOnSheet = (c) =>
  make(
    'li',
    {},
    make('h3', {}, make('a', { href: fragmentOfChallenge(c) }, c.title)),
    make('p', {}, ...prose(`${c.task} ${c.question}`), ...choices(c), roomToWrite(), answer(...prose(c.why))),
    make(
      'p',
      { class: 'answer' },
      ...c.moves.map((move) => make('span', { class: 'move' }, `${move} `)),
      'Then play. ',
      button('link', 'Show it', 'solution', c.name),
    ),
  );

/** Fills the sheet. The links of the plans name their goals by the numbers that the reader sees. */
export function writeSheet() {
  refill(part('outcomes'), ...catalog.chapters.map(chapterOnSheet));
  refill(part('answers'), ...catalog.challenges.map(challengeOnSheet));
  for (const link of part('plans').querySelectorAll('a')) {
    const { challenge, chapter, step = '1' } = link.dataset;
    const named = catalog.chapters[Number(chapter) - 1];
    link.href = challenge
      ? fragmentOfChallenge(catalog.challenges[Number(challenge) - 1])
      : fragmentOfStep(named, named.steps[Number(step) - 1]);
  }
  addEventListener('afterprint', () => part('teacher').classList.remove('worksheet'));
}

/** Prints the sheet. @param {string} kind "worksheet" leaves out the plans and the answers */
export function printSheet(kind) {
  part('teacher').classList.toggle('worksheet', kind === 'worksheet');
  print();
}
