// Reports for the tests and the pictures, written by the command that SCHISM names.

import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { open } from './browser.js';

/** The exit code of schism for a case that is stale. Its report shows the run as it is now. */
const STALE = 4;

/** The exit codes with which schism shrink has written a case: it is done, or has used up its budget. */
const SHRUNK = [1, 3];

const folder = mkdtempSync(join(tmpdir(), 'report-'));

/** Removes the files that report and save have written. */
export function removeReports() {
  rmSync(folder, { recursive: true });
}

const schism = (...args) =>
  execFileSync(process.env.SCHISM, args, { argv0: 'schism', cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });

/** Returns the output of schism run, whatever its verdict. */
export const printed = (args) =>
  spawnSync(process.env.SCHISM, ['run', ...args], { argv0: 'schism', cwd: folder, encoding: 'utf8' }).stdout;

/** Writes the first run of a scenario as a case, and returns the name of the file. */
export function save(scenario) {
  const file = join(folder, 'case.txtar');
  schism('save', scenario, '-o', file);
  return file;
}

/** Shrinks the run with the arguments of schism shrink, and returns the name of the file with the case. */
export function shrink(...args) {
  const file = join(folder, `${args.join('').replaceAll('/', '-')}.txtar`);
  if (existsSync(file)) return file;
  try {
    schism('shrink', ...args, '--runs', '200', '--time', '0', '-o', file);
  } catch (error) {
    assert.ok(SHRUNK.includes(error.status), `${error.stderr}`);
  }
  return file;
}

/** Writes a report with the arguments of schism show, and opens it with the options of open. */
export async function report(args, options = {}) {
  const file = join(folder, 'report.html');
  try {
    schism('show', ...args, '-o', file);
  } catch (error) {
    assert.equal(error.status, STALE, `${error.stderr}`);
  }
  return open({ url: pathToFileURL(file).href, ...options });
}
