// How quick the page is. The figures are printed, and not asserted: they depend on the machine.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, test } from 'node:test';
import { isNightly, open, pageFile, stop } from './browser.js';

after(stop);

const AT_NIGHT = { skip: !isNightly && 'only the nightly run measures this' };

/** Notes in the page how long it took until it showed the opening, and until it was ready. */
function noteTimes() {
  new MutationObserver(() => {
    const page = document.getElementById('page');
    if (document.querySelector('.server')) globalThis.shown ??= performance.now();
    if (page && !page.hasAttribute('aria-busy')) globalThis.ready ??= performance.now();
  }).observe(document, { subtree: true, childList: true, attributes: true });
}

/** Returns the times in words. */
const times = (page) =>
  page.evaluate(
    () => `opening after ${Math.round(globalThis.shown)} ms, ready after ${Math.round(globalThis.ready)} ms`,
  );

test('ready', AT_NIGHT, async (t) => {
  const page = await open({ script: noteTimes });
  t.diagnostic(`from the file: ${await times(page)} (aim 400)`);
});

test('second load', { skip: !process.env.SCHISM && 'SCHISM does not name the command' }, async (t) => {
  const server = spawn(process.env.SCHISM, ['serve']);
  const url = String(await once(server.stdout, 'data')).trim();
  const page = await open({ url, script: noteTimes });
  const again = await page.context().newPage();
  await again.goto(url);
  await again.waitForSelector('#page:not([aria-busy])');
  t.diagnostic(`second load from schism serve: ${await times(again)} (aim 150)`);
  server.kill();
});

test('seek and redraw', AT_NIGHT, async (t) => {
  const long =
    'v=1&protocol=zab&servers=5&seed=1&at=1&seconds=45&schedule=2.5s+split+{n1+n5+c1}+|+{n2+n3+n4+c2}%0A20s+heal&work=1s+put+z+1&work=1s+put+x+1';
  const page = await open({ url: `${pageFile}#${long}` });
  const costs = await page.evaluate(() => {
    const scrubber = document.getElementById('scrubber');
    return Array.from({ length: 100 }, (_, i) => {
      const start = performance.now();
      scrubber.value = (i * 37) % 45;
      scrubber.dispatchEvent(new Event('input', { bubbles: true }));
      document.body.getBoundingClientRect(); // so that the layout is part of it
      return performance.now() - start;
    }).sort((a, b) => a - b);
  });
  t.diagnostic(
    `seek and redraw, 5 nodes and more than 10,000 events: median ${costs[50].toFixed(1)} ms, 95 % below ${costs[95].toFixed(1)} ms (aim 16)`,
  );
});

test('frames', AT_NIGHT, async (t) => {
  const page = await open({ motion: true });
  await page.locator('#leave').click();
  await page.locator('#scrubber').fill('0');
  await page.keyboard.press(' ');
  const frames = await page.evaluate(
    () =>
      new Promise((done) => {
        let count = 0;
        const start = performance.now();
        const tick = (now) => {
          if (now - start > 3000) return done((count * 1000) / (now - start));
          count++;
          requestAnimationFrame(tick);
        };
        requestAnimationFrame(tick);
      }),
  );
  t.diagnostic(`frames while playing: ${frames.toFixed(0)} a second (aim 60)`);
});
