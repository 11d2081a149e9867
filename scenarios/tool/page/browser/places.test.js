// However a place is opened, the reader sees it, with its own panel and its own verdict.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { stop } from './browser.js';
import { catalog, drag, onPage, press, sharedLink, shows, text, until, visit } from './reader.js';

after(stop);

const SPLITS = '#v=2&chapter=quorum&step=splits';

const isAtStage = (page) => page.evaluate(() => scrollY === 0 && document.activeElement.id === 'say');

onPage('a link of the sheet, and a new address, bring the stage into view', async (page) => {
  for (const name of ['Chapter 3', 'Chapter 3', 'challenge 4']) {
    await press(page, 'two lesson plans, and all answers');
    const link = page.locator('#plans').getByRole('link', { name, exact: true });
    await link.click();
    await page.locator('#teacher').waitFor({ state: 'hidden' });
    assert.ok(await isAtStage(page), name);
  }

  await page.getByRole('button', { name: 'Copy the list of solved tasks' }).focus();
  await page.evaluate(() => (location.hash = 'v=2&chapter=nothing'));
  await page.locator('#notice').getByText('cannot be opened').waitFor();
  assert.ok(await isAtStage(page));
});

onPage('the panel of a step or a challenge returns after the logs', async (page) => {
  for (const [open, buttons] of [
    [() => visit(page, SPLITS), '.fate'],
    [() => press(page, catalog.challenges[3].title), '[data-do=three]'],
  ]) {
    await open();
    await page.locator('#logs').check();
    assert.equal(await page.locator(buttons).count(), 0);
    await page.locator('#logs').uncheck();
    assert.ok(await page.locator(buttons).first().isVisible(), buttons);
  }
  await visit(page, `${SPLITS}&panel=`);
  assert.ok(await page.locator('.fate').first().isVisible());
});

onPage('a link that is cut short says so, and never shows the verdict of the link before', async (page) => {
  await press(page, 'Two leaders at once');
  await drag(page, 'n5', 'left');
  const { hash } = new URL(await sharedLink(page));
  for (let length = hash.length - 7; length > hash.indexOf('&run='); length -= 11) {
    await visit(page, hash);
    await shows(page, '#when', /meets the goal/);
    await visit(page, hash.slice(0, length));
    const notice = await text(page, '#notice');
    assert.match(notice, /cut short/, hash.slice(0, length));
    if (notice.includes('cannot be opened')) assert.doesNotMatch(await text(page, '#when'), /goal/);
  }
});

onPage('Space pauses the run of a cell, and a link to a cell shows its row', async (page) => {
  await visit(page, SPLITS);
  const menu = page.getByLabel('A split that leaves n5 a quorum');
  await menu.selectOption('n1 n2 | rest');
  await page
    .getByRole('button', { name: /^n1 n2 \| rest/ })
    .first()
    .click();
  await shows(page, '#player', /Pause/);
  await page.keyboard.press(' ');
  await shows(page, '#player', /Play/);

  await until(page, /is partitioned/);
  await page.waitForURL(/schedule=/);
  const { hash } = new URL(page.url());
  await menu.selectOption('n1 | rest');
  await visit(page, hash);
  assert.match(await page.locator('.fate[aria-current=true]').first().getAttribute('aria-label'), /^n1 n2 \| rest/);
});
