// The browser and the page of the tests. Both come from the environment, as `make browser-test` sets it:
// SCHISM_PAGE is the file of the page, CHROMIUM the browser, which is looked for if it is not set. If FIREFOX names a
// Firefox, the tests use that instead.

import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { chromium, firefox } from 'playwright-core';

const PLACES = [
  '/usr/bin/chromium-headless-shell',
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
  '/snap/bin/chromium',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
];

/** The browser, '' if there is none. */
export const executablePath = process.env.CHROMIUM ?? PLACES.find(existsSync) ?? '';

/** The address of the page as a file. */
export const pageFile = pathToFileURL(process.env.SCHISM_PAGE ?? 'page.html').href;

/** The wait after which the page counts as hung, in milliseconds. On a busy machine, its start alone can take 40 s. */
export const PATIENCE = 300_000;

/** Whether this is the nightly run, which has every size, font and task that the daily one takes a sample of. */
export const isNightly = process.env.NIGHTLY === '1';

/**
 * Returns the first element of a list and every fifth after it, or all of them at night.
 * @template T
 * @param {T[]} list
 */
export const sample = (list) => list.filter((_, i) => isNightly || i % 5 === 0);

/** Nobody waits for the processes that Chromium's zygote starts, so the account of CI would lack their CPU time. */
const ARGUMENTS = ['--no-sandbox', '--no-zygote'];

/** The launched browser. @type {?Promise<import('playwright-core').Browser>} */
let browser = null;

/** Starts the browser, once. */
async function start() {
  const { FIREFOX } = process.env;
  browser ??= FIREFOX ? startFirefox(FIREFOX) : chromium.launch({ executablePath, args: ARGUMENTS });
  return browser;
}

/**
 * Starts a stock Firefox, which Playwright drives over WebDriver BiDi. Its pages are light, and have reduced motion.
 * @param {string} path
 */
async function startFirefox(path) {
  const firefoxUserPrefs = { 'ui.prefersReducedMotion': 1, 'ui.systemUsesDarkTheme': 0 };
  const started = await firefox.launch({ channel: 'moz-firefox', executablePath: path, firefoxUserPrefs });

  // Playwright sets the colour scheme of each profile with a command that Firefox 153 lacks, and has no option to leave
  // it out. Delete these lines once Debian's Firefox has the command.
  const session = started._connection.toImpl(started)._browserSession;
  const send = session.send.bind(session);
  session.send = async (command, ...rest) =>
    command === 'emulation.setMediaFeaturesOverride' ? {} : send(command, ...rest);
  return started;
}

/** Waits until the page has drawn the changes so far. */
export const nextFrame = (page) => page.evaluate(() => new Promise(requestAnimationFrame));

/** Ends the browser. Its pages end first, since it would not wait for their processes; see ARGUMENTS. */
export async function stop() {
  const started = await browser;
  for (const context of started?.contexts() ?? []) await context.close();
  await started?.close();
}

/** Gives all frames the same time, so that the instant of an action does not depend on the speed of the machine. */
function freezeFrames() {
  const request = globalThis.requestAnimationFrame;
  globalThis.requestAnimationFrame = (draw) => request(() => draw(0));
}

/**
 * Opens the page in a fresh profile, and waits until it is ready.
 * @param {{url?: string, width?: number, height?: number, dark?: boolean, motion?: boolean, script?: () => void}} [options]
 * script runs in the page before its own scripts; without motion, the player does not advance with real time
 * @returns {Promise<import('playwright-core').Page & {errors: string[]}>} errors has what went wrong in the page
 */
export async function open({ url = pageFile, width = 1280, height = 800, dark = false, motion = false, script } = {}) {
  if (process.env.FIREFOX && (dark || motion)) throw new Error('the tests cannot turn on dark or motion in Firefox');
  const context = await (
    await start()
  ).newContext({
    viewport: { width, height },
    colorScheme: dark ? 'dark' : 'light',
    reducedMotion: motion ? 'no-preference' : 'reduce',
  });
  context.setDefaultTimeout(PATIENCE);
  const page = await context.newPage();
  page.errors = [];
  page.on('pageerror', (error) => page.errors.push(String(error)));
  page.on('console', (message) => message.type() === 'error' && page.errors.push(message.text()));
  if (!motion) await context.addInitScript(freezeFrames);
  if (script) await context.addInitScript(script);
  await page.goto(url);
  await page.waitForSelector('#page:not([aria-busy])', { state: 'attached' });
  return page;
}
