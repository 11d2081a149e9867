// The table of all splits for one write, which lesson/splits.go makes. A cell plays its run.

/** @import {SplitRow} from './catalog.js' */
import { catalog } from './catalog.js';
import { button, labelled, table } from './controls.js';
import { make } from './dom.js';
import { halt, toggle } from './player.js';
import { branch, view } from './state.js';

/** The sign and the meaning of each fate. */
const FATES = {
  acknowledged: ['✓', 'confirmed'],
  kept: ['●', 'no answer, but kept'],
  gone: ['○', 'no answer, and gone'],
};

/** Returns the schedule of a cell. @param {string} line */
const scheduleWith = (line) => catalog.splits.run.schedule + line;

/** Plays the run of a cell from the append of the write. @param {string} line its split */
export function playSplit(line) {
  halt();
  branch({ ...catalog.splits.run, schedule: scheduleWith(line) }, catalog.splits.from);
  toggle();
}

/** Returns "n1 n5 | rest". @param {SplitRow} row */
function titleOfSplit({ sides }) {
  const [smaller] = sides.toSorted((a, b) => a.length - b.length);
  return `${smaller.map((n) => `n${n}`).join(' ')} | rest`;
}

/** The experiment that the table has been drawn for last. */
let drawnFor = view.experiment;

/** Chooses the row of a new experiment in the menu, if it is one of these. @param {SplitRow[]} majorities */
function followExperiment(majorities) {
  if (drawnFor === view.experiment) return;
  drawnFor = view.experiment;
  const own = majorities.findIndex(({ cells }) => cells.some(({ line }) => scheduleWith(line) === drawnFor.schedule));
  if (own >= 0) view.majority = own;
}

/** Returns the table. The splits that leave the leader a quorum have equal fates, so they share one row with a menu. */
export function splitsTable() {
  const { columns, rows } = catalog.splits;
  const moments = columns.map(({ from, to, end }) => (end ? 'later' : `n${from}→n${to}`));
  const cellsOf = (/** @type {SplitRow} */ row) =>
    row.cells.map(({ line, outcome }, k) => {
      const [sign, meaning] = FATES[outcome];
      const cell = button(`fate ${outcome}`, sign, 'split', line);
      cell.setAttribute('data-key', `${titleOfSplit(row)} ${k}`); // neighbours can be the same run
      cell.setAttribute('aria-current', String(view.experiment.schedule === scheduleWith(line)));
      return labelled(`${titleOfSplit(row)}, ${moments[k]}: ${meaning}`, cell);
    });

  const majorities = rows.filter((row) => row.keepsLeader);
  followExperiment(majorities);
  const options = majorities.map((row, i) =>
    make('option', { value: i, selected: i === view.majority }, titleOfSplit(row)),
  );
  const choice = make('select', { id: 'majority', 'data-key': 'majority' }, ...options);
  const others = rows
    .filter((row) => !row.keepsLeader)
    .toSorted((a, b) => titleOfSplit(a).localeCompare(titleOfSplit(b)));
  const heads = moments.map((text) => make('span', {}, ...text.split(/(?=→)/).map((word) => make('span', {}, word))));
  const legend = Object.values(FATES).map((words) => words.join('\u00a0'));
  return [
    table(
      'The split begins before this message arrives',
      ['split', ...heads],
      [
        [labelled('A split that leaves n5 a quorum', choice), ...cellsOf(majorities[view.majority])],
        ...others.map((row) => [titleOfSplit(row), ...cellsOf(row)]),
      ],
    ),
    make('p', {}, `${legend.join('; ')}. The first row is any of the ${majorities.length} that leave n5 a quorum.`),
  ];
}
