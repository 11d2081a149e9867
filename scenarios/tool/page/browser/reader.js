// The actions of a reader. The page draws synchronously, and time stands still unless a test moves it.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { open, pageFile } from './browser.js';

/** The chapters and challenges of the page. */
export const catalog = JSON.parse(/id="catalog">([^<]+)</.exec(readFileSync(new URL(pageFile), 'utf8'))[1]);

let shared = null;

/** Defines a test that begins in free play. The tests of a file share a page, since the engine is slow to start. */
export function onPage(name, check) {
  test(name, async () => {
    const page = await (shared ??= open({ height: 720 }));
    await freePlay(page);
    await check(page);
    assert.deepEqual(page.errors.splice(0), []);
  });
}

/** Goes to the first screen, and from there to free play. */
export async function freePlay(page) {
  await visit(page, '');
  await page.locator('#leave').dispatchEvent('click');
}

export const FIRST_STEP = '#v=2&chapter=split-brain&step=1';

/** Follows a link within the open page. */
export const visit = (page, fragment) =>
  page.evaluate((hash) => {
    for (const element of document.querySelectorAll('[open]')) element.close ? element.close() : (element.open = false);
    document.activeElement.blur();
    scrollTo(0, 0);
    history.replaceState(null, '', hash || '#');
    dispatchEvent(new HashChangeEvent('hashchange'));
  }, fragment);

/** Returns the text of the matching elements. */
export const text = async (page, selector) =>
  (await page.locator(selector).allTextContents()).join(' | ').replaceAll('\u00a0', ' ');

export const shows = async (page, selector, pattern) => assert.match(await text(page, selector), pattern);

export const press = (page, name) => page.getByRole('button', { name, exact: true }).first().click();

export async function sharedLink(page) {
  await press(page, 'Share');
  const link = await page.locator('#link').inputValue();
  await press(page, 'Close');
  return link;
}

export const nodeOf = (page, name) => page.locator('.server, .client button').filter({ hasText: name }).first();

export const openCard = (page, name) => nodeOf(page, name).click();

/** Presses a button on the card of a server or a client. */
export async function choose(page, name, label) {
  await openCard(page, name);
  await page.locator('#card').getByRole('button', { name: label, exact: true }).click();
}

/** Drags a server to the 'left' or the 'right'. */
export async function drag(page, server, direction) {
  await nodeOf(page, server).hover();
  const { y, width, height } = await page.locator('#stage').boundingBox();
  await page.mouse.down();
  await page.mouse.move(direction === 'left' ? 10 : width - 10, y + height / 2, { steps: 2 });
  await page.mouse.up();
}

/** Chooses what happens to the messages to a server. */
export async function trouble(page, server, label) {
  await openCard(page, server);
  await page.getByLabel('What happens to them').selectOption({ label });
  await press(page, 'Apply');
}

/** Stops time at an instant, in seconds. */
export const seek = (page, seconds) => page.locator('#scrubber').fill(String(seconds));

/** Steps through the events until an element has a text. */
export async function until(page, pattern, selector = '#say') {
  for (let i = 0; i < 80 && !pattern.test(await text(page, selector)); i++) await page.keyboard.press('.');
  await shows(page, selector, pattern);
}

/** Chooses the size of a quorum among the rules of the servers. */
export async function setQuorum(page, label, size) {
  const drawer = page.getByText('Rules of the servers', { exact: true });
  await drawer.click();
  await page.getByLabel(label).selectOption({ label: size });
  await drawer.click();
}

/** Makes a move that the teacher's sheet describes. */
export async function follow(page, move) {
  const [, at, verb] = /^At (\S+) s, (\w+)/.exec(move);
  const nodes = move.match(/[nc]\d/g);
  const label = /“(.*)”/.exec(move)?.[1];
  if (Number(await page.locator('#scrubber').inputValue()) < Number(at)) await seek(page, at);
  if (verb === 'drag') for (const node of nodes) await drag(page, node, /left|right/.exec(move)[0]);
  else if (verb === 'set') await setQuorum(page, label, /\d(?=\.$)/.exec(move)[0]);
  else if (verb === 'press') await press(page, label);
  else if (verb === 'choose') await page.getByLabel('Number of parts').selectOption({ label });
  else await (move.includes('messages') ? trouble : choose)(page, nodes[0], label);
}
