// The content of the page, which lesson/catalog.go writes into it.

/** @import {Experiment} from './experiment.js' */
/** @import {Film} from './film.js' */
import { part } from './dom.js';
import { unpack } from './film.js';

/**
 * @typedef {{link: string, text: string, details: string, focus: string, run: Experiment, at: number, panel: string,
 *   messages: boolean, answers?: string[], right: number, row: ?string[]}} Step
 * @typedef {{name: string, title: string, steps: Step[], outcome: string, solution: Experiment,
 *   moves: string[]}} Chapter
 * @typedef {{name: string, title: string, task: string, question: string, answers: string[], right: number,
 *   par: number, why: string, start: Experiment, solution: Experiment, begin: number, panel: string,
 *   moves: string[]}} Challenge
 * @typedef {{line: string, outcome: 'acknowledged'|'kept'|'gone'}} SplitCell
 * @typedef {{sides: number[][], keepsLeader: boolean, cells: SplitCell[]}} SplitRow its servers count from 1
 * @typedef {{run: Experiment, from: number, columns: {from?: number, to?: number, end?: boolean}[],
 *   rows: SplitRow[]}} Splits
 * @typedef {{name: string, text: string, breaks: boolean, raft: boolean, zab: boolean}} Switch
 * @typedef {{command: string, heading: string, title: string, settings: string[], notices: string[], summary: string,
 *   verdict: string}} Printout
 */

/**
 * @type {{chapters: Chapter[], challenges: Challenge[], switches: Switch[], opening: Experiment, film: Film,
 *   splits: Splits, recorded?: Printout}}
 */
export const catalog = JSON.parse(part('catalog').textContent);

/** Whether the page only plays the film of one run. It then has no engine, so nothing may change the experiment. */
export const isRecording = Boolean(catalog.recorded);

if (isRecording) unpack(catalog.film);

/** Returns the name of a client. A recording leaves some clients out. @param {number} c counts from 0 */
export const clientName = (c) => (isRecording ? catalog.film.clients[c] : `c${c + 1}`);

// An exercise is graded from its start, since letting time pass is an attempt too.
for (const { name, steps } of catalog.chapters) steps[steps.length - 1].run.exercise = name;
