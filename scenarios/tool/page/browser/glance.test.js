// The page at a glance: its opening, the picture of split-brain, and its sizes on a phone.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { sample, stop } from './browser.js';
import { FIRST_STEP, catalog, drag, onPage, press, shows, text, until, visit } from './reader.js';
import { FONTS, SIZES, inspect, layoutDefects, sizeDefects, useFonts } from './screens.js';

after(stop);

const LAPTOP = { width: 1366, height: 768 };
const TALL_PHONE = { width: 390, height: 844 };

const visitStep = (page, step) => visit(page, `#v=2&chapter=split-brain&step=${step}`);

/** Returns a computed style of each matching element. */
const styles = (page, selector, name) =>
  page.locator(selector).evaluateAll((all, key) => all.map((element) => getComputedStyle(element)[key]), name);

onPage('the page opens on the cut, with one button to the lesson', async (page) => {
  await visit(page, '');
  assert.equal(await text(page, '#verb, .word span, #which'), 'Cut | five | two | Which half may go on?');
  assert.equal(await text(page, '.verdict b'), '2 of 5: frozen | 3 of 5: can commit');
  assert.equal(await page.locator('.server:visible').count(), 5);
  assert.equal(await text(page, ':is(header, #strip) button:visible'), 'Free play | ? | Start the lesson');
  assert.equal(await page.locator(':is(#time, #summary, #protocol, #tasks):visible').count(), 0);
  assert.doesNotMatch(await text(page, '#stage, #say'), /term/);
  assert.deepEqual(await inspect(page, '0-opening', { everywhere: true }), []);
  await press(page, 'Start the lesson');
  await shows(page, '#when', /^Step 1 of 8/);
  await page.evaluate(() => history.back());
  await page.getByText('Start the lesson').waitFor();
  await page.keyboard.press('PageDown');
  await shows(page, '#when', /^Step 1 of 8/);
});

onPage('controls appear when they are needed', async (page) => {
  const controls = () => page.locator(':is(#player, #time):visible').evaluateAll((all) => all.map(({ id }) => id));
  await visit(page, '');
  const stage = await page.locator('#stage').boundingBox();
  await drag(page, 'n3', 'left');
  await until(page, /^3 of 5: can commit \| 2 of 5: frozen$/, '.verdict b');
  assert.deepEqual(await controls(), ['player']);
  assert.deepEqual(await page.locator('#stage').boundingBox(), stage, 'the stage stays under the hand');
  assert.deepEqual(await inspect(page, '0-opening-moved'), []);
  await press(page, 'Free play');
  await shows(page, '.verdict b', /^3 of 5/);
  assert.deepEqual(await controls(), ['player', 'time']);
  await visit(page, FIRST_STEP);
  assert.deepEqual(await controls(), []);
  await drag(page, 'n3', 'left');
  assert.deepEqual(await controls(), ['player', 'time']);
});

/** Returns the grey level of a CSS colour, from 0 to 1. It runs in the page. */
function greyOf(color) {
  const canvas = new OffscreenCanvas(1, 1).getContext('2d');
  canvas.filter = 'grayscale(1)';
  canvas.fillStyle = color;
  canvas.fillRect(0, 0, 1, 1);
  return canvas.getImageData(0, 0, 1, 1).data[0] / 255;
}

onPage('split-brain differs from health without colour', async (page) => {
  const grey = async (selector, name) => page.evaluate(greyOf, (await styles(page, selector, name))[0]);
  for (const colorScheme of ['dark', 'light']) {
    await page.emulateMedia({ colorScheme });
    await visitStep(page, 1);
    const healthy = await grey('.area', 'fill');
    await visitStep(page, 3);
    assert.ok(healthy - (await grey('.area', 'fill')) > 0.5, `${colorScheme}: the ground turns dark`);
    const green = await grey('.server:has-text("green")', 'backgroundColor');
    const deleted = await grey('.server:has-text("no color")', 'backgroundColor');
    assert.ok(green - deleted > 0.4, `${colorScheme}: a server with the record is full, and one without it is empty`);
  }
  assert.equal(await text(page, '#conflict p:visible'), 'green committed on n1, n5 | ≠deleted committed on n2, n3, n4');
  assert.doesNotMatch(await page.locator('#stage').innerText(), /can commit/);
  await visitStep(page, 6);
  assert.ok(await page.locator('#conflict').isHidden(), 'a minority that is only behind is no conflict');
});

onPage('the two values that disagree are the largest things on the stage', async (page) => {
  const areas = (selector) =>
    page.locator(selector).evaluateAll((all) => all.map((element) => element.offsetWidth * element.offsetHeight));
  const sizes = async (selector) => (await styles(page, selector, 'fontSize')).map(parseFloat);
  for (const viewport of [TALL_PHONE, LAPTOP]) {
    await page.setViewportSize(viewport);
    for (const step of [3, 4, 5]) {
      await visitStep(page, step);
      assert.equal(await text(page, '#conflict b:visible'), 'green | deleted');
      const otherText = Math.max(...(await sizes('h1, #stage :visible:not(#conflict, #conflict *)')));
      assert.ok(Math.min(...(await sizes('#conflict b'))) > 2 * otherText, `step ${step} at ${viewport.width}`);
      assert.ok(Math.min(...(await areas('#conflict b'))) > Math.max(...(await areas('.server, .client button'))));
    }
  }
});

/** Returns the names of the servers that stand below each value of a conflict. It runs in the page. */
function serversBelowValues() {
  const servers = [...document.querySelectorAll('.server')];
  return [...document.querySelectorAll('#conflict p')].map((value) => {
    const { left, right } = value.getBoundingClientRect();
    const isBelow = ({ x, width }) => left < x + width / 2 && x + width / 2 < right; // the cuts are slanted
    const names = servers.filter((s) => isBelow(s.getBoundingClientRect())).map((s) => s.textContent.slice(0, 2));
    return `${value.querySelector('b').textContent}: ${names.join(' ')}`;
  });
}

onPage('each value of a conflict stands above the servers that have it, also after the heal', async (page) => {
  for (const viewport of [TALL_PHONE, LAPTOP]) {
    await page.setViewportSize(viewport);
    for (const step of [3, 5]) {
      await visitStep(page, step);
      assert.deepEqual(await page.evaluate(serversBelowValues), ['green: n1 n5', 'deleted: n2 n3 n4']);
    }
  }
});

onPage('the step about the logs shows two different committed entries, and its banner names them', async (page) => {
  await visitStep(page, 5);
  await shows(page, '#verdict', /Two different entries are committed at index 3/);
  const [green, elected] = await styles(page, '.entry.conflict', 'backgroundColor');
  assert.notEqual(green, elected);
  assert.deepEqual(await styles(page, '.sample.committed', 'backgroundColor'), [elected]);
  assert.equal(await text(page, '[data-client="0"] strong'), '→ green, stale');
  assert.ok((await styles(page, '[data-client="0"] strong', 'opacity'))[0] < 0.8, 'an old result fades');
});

// The tests of the chapters and the challenges check the same on a short phone.
onPage('on a tall phone, the stage has 40 % of the height, and no text is below 12 pixels', async (page) => {
  await page.setViewportSize(TALL_PHONE);
  await page.evaluate(useFonts, FONTS.wide);
  const steps = catalog.chapters.flatMap((c) => c.steps.map(({ link }) => `#v=2&chapter=${c.name}&step=${link}`));
  const found = [];
  for (const link of ['', ...sample(steps)]) {
    await visit(page, link);
    const defects = [...(await page.evaluate(layoutDefects)), ...(await page.evaluate(sizeDefects))];
    found.push(...defects.map((defect) => `${link}: ${defect}`));
  }
  assert.deepEqual(found, []);
  await visit(page, FIRST_STEP);
  const [title, challenges] = (await styles(page, 'h1, #tasks h2', 'fontSize')).map(parseFloat);
  assert.ok(title > challenges, 'the title of the chapter is the largest heading');
  await page.setViewportSize(SIZES.projector);
});

onPage('the logs of both protocols are in sight together', async (page) => {
  await page.locator('#both').check();
  await page.locator('#logs').check();
  await shows(page, '#panel caption', /Raft.*ZAB/);
  const panel = await page.locator('#panel').boundingBox();
  const last = await page.locator('#panel table').last().boundingBox();
  assert.ok(last.y + last.height <= Math.min(panel.y + panel.height, page.viewportSize().height));
  assert.ok(last.x + last.width <= panel.x + panel.width);
});
