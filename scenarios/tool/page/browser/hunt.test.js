// The page of a hunt: index.html beside the artifacts. It has no script, so the tests look only at its layout and links.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { violations } from './axe.js';
import { open, stop } from './browser.js';

const folder = mkdtempSync(join(tmpdir(), 'hunt-'));

after(() => rmSync(folder, { recursive: true }));
after(stop);

/** The golden file of the renderer, which has every section. */
const GOLDEN = new URL('../../../internal/hunt/result/testdata/failing.html', import.meta.url).href;

const SCREENS = { laptop: { width: 1366, height: 768 }, phone: { width: 390, height: 844 } };

/**
 * Returns the texts that cover each other, or that lie outside the page. It runs in the page.
 * @returns {string[]}
 */
function layoutDefects() {
  const lines = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const { parentElement, data } = walker.currentNode;
    // The table scrolls by itself, and a cell of the grid cuts off its number.
    if (!parentElement.checkVisibility() || parentElement.closest('.table, .cells i')) continue;
    const range = document.createRange();
    range.selectNodeContents(walker.currentNode);
    const boxes = [...range.getClientRects()].filter((box) => box.width && data.trim());
    lines.push(...boxes.map((box) => ({ box, text: data })));
  }
  for (const cells of document.querySelectorAll('.row:not(.axis) .cells')) {
    lines.push({ box: cells.getBoundingClientRect(), text: 'a row of cells' });
  }
  const meet = (a, b) => a.left + 2 < b.right && b.left + 2 < a.right && a.top + 2 < b.bottom && b.top + 2 < a.bottom;
  const defects = document.documentElement.scrollWidth > innerWidth ? ['the page scrolls sideways'] : [];
  lines.forEach(({ box, text }, i) => {
    const covered = lines.slice(i + 1).filter((other) => meet(box, other.box));
    defects.push(...covered.map((other) => `"${text}" covers "${other.text}"`));
  });
  return defects;
}

for (const [screen, size] of Object.entries(SCREENS)) {
  for (const dark of [false, true]) {
    const name = `${screen}-${dark ? 'dark' : 'light'}`;
    test(`the page of a hunt is readable: ${name}`, async () => {
      const page = await open({ url: GOLDEN, ...size, dark });
      if (process.env.SCREENSHOTS) {
        await page.screenshot({ path: join(process.env.SCREENSHOTS, `hunt-${name}.png`), fullPage: true });
      }
      const first = await page.locator('article').first().boundingBox();
      assert.ok(first.y + first.height <= size.height, 'the verdict and the first finding fill more than a screen');
      const [red] = (await page.evaluate(() => getComputedStyle(document.body).backgroundColor)).match(/\d+/);
      assert.equal(red < 128, dark);
      for (const summary of await page.locator('summary').all()) await summary.click();
      assert.deepEqual(await page.evaluate(layoutDefects), []);
      assert.deepEqual(await violations(page), []);
      assert.deepEqual(page.errors, []);
    });
  }
}

test('a cell of the grid has one colour, which is neutral unless a run was shrunk', async () => {
  const page = await open({ url: GOLDEN });
  const colours = (locator) => locator.evaluateAll((all) => all.map((e) => getComputedStyle(e).backgroundColor));
  const finding = (hasText) => colours(page.locator('article', { hasText }).locator('.number'));
  const cell = (hasText, seeds) => colours(page.locator('.row', { hasText }).locator(`[title^="seeds ${seeds}:"]`));
  const [stale] = await finding('A read returned an old value');
  const [lost] = await finding('An acknowledged write was lost');
  const [neutral] = await colours(page.locator('.legend .failing'));
  const [passed] = await colours(page.locator('.legend .passed'));
  assert.equal(new Set([stale, lost, neutral, passed]).size, 4);
  assert.equal(await page.locator('.cells i *').count(), 0);
  assert.deepEqual(await cell('store/split', '6-7'), [stale]);
  assert.deepEqual(await cell('store/blackout', '2-3'), [lost]);
  assert.deepEqual(await cell('store/split', '30-31'), [neutral]);
  assert.deepEqual(await cell('store/blackout', '12-13'), [neutral]);
});

test('the histograms of an experiment share an axis, and show a single run in the tail, also on a phone', async () => {
  const page = await open({ url: GOLDEN });
  await page.setViewportSize(SCREENS.phone);
  const histogramOf = (scenario) => page.getByRole('img', { name: `histogram of ${scenario}` });
  const barsOf = (scenario) =>
    histogramOf(scenario)
      .locator('rect')
      .evaluateAll((all) => all.map((bar) => bar.getBoundingClientRect().toJSON()));
  const split = await barsOf('store/split');
  const calm = await barsOf('store/calm');
  const heights = split.map((bar) => Math.round(bar.height));
  assert.deepEqual(heights, [0, 9, 32, 4]);
  assert.equal(calm[0].height, split[2].height);
  assert.equal(calm[3].left, split[3].left);
  assert.ok(split[3].right <= SCREENS.phone.width);
  const labels = await histogramOf('store/split').locator('text').allTextContents();
  assert.deepEqual(labels, ['0s', '500ms', '1s', '1.5s', '2s', '10', '39', '1']);
  const row = page.locator('.figures tr', { hasText: 'store/split' });
  assert.deepEqual(await row.locator('td').allTextContents(), ['store/split', '1.23s', '1.8s', 'never', '7', '2']);
  const last = await row.locator('td').last().boundingBox();
  assert.ok(last.x + last.width <= SCREENS.phone.width);
});

test('the long title of a sweep leaves room for its cells on a phone', async () => {
  const faults =
    '2s call put x 1 at leader; 2s..2.02s links {n1 n2 n3} <-> {n4 n5} loss 100% latency 200ms..400ms for 2s';
  const hunt = spawnSync(process.env.SCHISM, ['hunt', 'raft/kv/calm', '--artifacts', 'swept', '--faults', faults], {
    cwd: folder,
  });
  assert.equal(hunt.status, 0, `${hunt.stderr}`);
  const page = await open({ url: pathToFileURL(join(folder, 'swept', 'index.html')).href });
  await page.setViewportSize(SCREENS.phone);
  await page.locator('.sweep a').last().click();
  assert.match(await page.locator('.run:target').innerText(), /run raft\/kv\/calm --seed 1/);
  const marked = await page
    .locator('.sweep a')
    .evaluateAll((cells) => cells.filter((a) => getComputedStyle(a).outlineStyle === 'solid').map((a) => a.hash));
  assert.deepEqual(marked, [new URL(page.url()).hash]);
});

test('a finding links to its report after the artifacts have moved', async () => {
  const args = ['hunt', 'raft/kv/canary', '--seeds', '1-3', '--keep-going', '--artifacts', 'on the runner'];
  const hunt = spawnSync(process.env.SCHISM, args, { argv0: 'schism', cwd: folder });
  assert.equal(hunt.status, 1, `${hunt.stderr}`);
  renameSync(join(folder, 'on the runner'), join(folder, 'downloaded'));
  const page = await open({ url: pathToFileURL(join(folder, 'downloaded', 'index.html')).href });
  assert.equal(await page.locator('h1').textContent(), 'Invalid: 1 finding in 3 of 3 runs');
  const steps = await page.locator('article ol li:visible').allTextContents();
  assert.ok(steps.length > 1, 'the card has no steps');
  const printed = `${hunt.stdout}`.replace(/\s+/g, ' ');
  for (const [i, step] of steps.entries()) assert.ok(printed.includes(`${i + 1}. ${step}`), `${step} is not printed`);
  await page.locator('article h3 a').click();
  await page.waitForSelector('#diagram text', { state: 'attached' });
  assert.match(page.url(), /\/downloaded\/raft-kv-canary-\d-raft-leader-completeness\.html/);
  assert.deepEqual(page.errors, []);
});
