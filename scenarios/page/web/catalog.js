// The content of the page, which lesson/catalog.go writes into it.

/** @import {Experiment} from './experiment.js' */
/** @import {Film} from './film.js' */
import { part } from './dom.js';

/**
 * @typedef {{link: string, text: string, details: string, focus: string, run: Experiment, at: number, panel: string,
 *   messages: boolean, asks: boolean, reveals: boolean, row: ?string[]}} Step
 * @typedef {{name: string, title: string, steps: Step[], answers: string[], right: number, outcome: string,
 *   solution: Experiment, moves: string[]}} Chapter
 * @typedef {{name: string, title: string, task: string, question: string, answers: string[], right: number,
 *   par: number, why: string, start: Experiment, solution: Experiment, begin: number, panel: string,
 *   moves: string[]}} Challenge
 * @typedef {{name: string, text: string, breaks: boolean, raft: boolean, zab: boolean}} Switch
 */

/** @type {{chapters: Chapter[], challenges: Challenge[], switches: Switch[], opening: Experiment, film: Film}} */
export const catalog = JSON.parse(part('catalog').textContent);

// An exercise is graded from its start, since letting time pass is an attempt too.
for (const { name, steps } of catalog.chapters) steps[steps.length - 1].run.exercise = name;
