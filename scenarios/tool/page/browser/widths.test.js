// A presenter's remote cannot scroll a table, so each step must show all its rows at every width of a projector.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { isNightly, open, stop } from './browser.js';
import { catalog } from './reader.js';
import { FONTS, useFonts } from './screens.js';

after(stop);

/**
 * The panel moves beside the stage at 1,000 pixels, and the stage changes at about 1,140, so most widths lie there.
 * From 1,280 pixels on, the font grows with the window. The daily run has one width of each of these layouts.
 */
const WIDTHS = isNightly ? [1000, 1024, 1120, 1160, 1366, 1920] : [1000, 1160, 1920];

/** Makes the engine run each experiment only once, for all widths. It runs in the page. */
function rememberRuns() {
  const run = window.schismRun;
  const answers = {};
  window.schismRun = (experiment) => (answers[experiment] ??= run(experiment));
}

/** Opens each link, and returns the rows that the panel or the window cuts off. It runs in the page. */
function hiddenRows(links) {
  const panel = document.getElementById('panel');
  return links.flatMap((link) => {
    history.replaceState(null, '', link);
    dispatchEvent(new HashChangeEvent('hashchange'));
    const frame = panel.getBoundingClientRect();
    const rows = [...panel.querySelectorAll('tr, p')];
    if (!rows.length) return [`${link} has no table`];
    const isCutOff = ({ bottom, right }) => bottom > Math.min(frame.bottom, innerHeight) + 1 || right > frame.right + 1;
    const hidden = rows.filter((row) => isCutOff(row.getBoundingClientRect()));
    return hidden.length ? [`${link} hides ${hidden.length} of ${rows.length} rows`] : [];
  });
}

test('no step hides a row of its table at the width of a projector', async () => {
  const page = await open();
  const links = catalog.chapters.flatMap(({ name, steps }) =>
    steps.filter((step) => step.panel).map((step) => `#v=2&chapter=${name}&step=${step.link}`),
  );
  assert.ok(links.length > 0);
  await page.evaluate(useFonts, FONTS.wide);
  await page.evaluate(rememberRuns);

  const found = [];
  for (const width of WIDTHS) {
    await page.setViewportSize({ width, height: Math.max(768, Math.round((width * 9) / 16)) });
    await page.waitForFunction((wanted) => innerWidth === wanted, width);
    found.push(...(await page.evaluate(hiddenRows, links)).map((defect) => `${width} pixels: ${defect}`));
  }
  assert.deepEqual(found, []);
});
