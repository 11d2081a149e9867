// Everybody can use the page: with the keyboard alone, with a screen reader, on a telephone, in the dark.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { violations } from './axe.js';
import { isNightly, open, stop } from './browser.js';
import { freePlay, onPage, openCard, press, shows, visit } from './reader.js';
import { FONTS, useFonts } from './screens.js';

after(stop);

/** The states of the page that are checked, and how a reader gets from each to the next. */
const STATES = {
  'the first screen': () => {},
  'free play': freePlay,
  'the notes of a server': (page) => openCard(page, 'n4'),
  'the questions of a client': (page) => openCard(page, 'c1'),
  'a prediction': (page) => visit(page, '#v=2&chapter=split-brain&step=2'),
  'a violation': (page) => visit(page, '#v=2&chapter=split-brain&step=5'),
  'the details of a step': (page) => press(page, 'Details'),
  'the storage': (page) => visit(page, '#v=2&chapter=zookeeper&step=8'),
  'messages and logs': (page) => visit(page, '#v=2&chapter=replication&step=1'),
  'the comparison': (page) => visit(page, '#v=2&chapter=comparison&step=8'),
  'a challenge': (page) => press(page, 'Try to lose a committed write'),
  'the rules': (page) => page.getByText('Rules of the servers').click(),
  'the keys': (page) => page.keyboard.press('?'),
  'the page for teachers': (page) => page.getByRole('button', { name: /two lesson plans/ }).click(),
  'Raft and ZAB': (page) => freePlay(page).then(() => page.locator('#both').check()),
};

for (const dark of [false, true]) {
  test(`axe-core finds nothing, ${dark ? 'dark' : 'light'}`, async (t) => {
    const page = await open({ dark });
    for (const [state, enter] of Object.entries(STATES)) {
      await t.test(state, async () => {
        await enter(page);
        assert.deepEqual(await violations(page), []);
        await page.keyboard.press('Escape');
      });
    }
  });
}

onPage('the keyboard alone', async (page) => {
  const focus = () =>
    page.evaluate(() => document.activeElement.getAttribute('aria-label') ?? document.activeElement.textContent);
  const tabTo = async (name) => {
    for (let i = 0; i < 60 && !name.test(await focus()); i++) await page.keyboard.press('Tab');
    assert.match(await focus(), name);
  };
  await tabTo(/^n2\b/);
  await page.keyboard.press('ArrowLeft');
  assert.match(await page.locator('.verdict').first().textContent(), /3 of 5: can commit/);
  assert.match(await focus(), /^n2\b/, 'the server that was moved keeps the focus');
  await page.keyboard.press('Enter');
  assert.match(await page.locator('#card').textContent(), /^.?n2/);
  await page.keyboard.press('Escape');
  assert.match(await focus(), /^n2\b/, 'the focus comes back from the notes');
  await page.keyboard.press('m');
  await shows(page, '#say', /heals/);
  await tabTo(/^Two leaders/);
  for (const key of ['Enter', 'Tab']) await page.keyboard.press(key);
  assert.match(await focus(), /^Yes: both commit/, 'the answers follow the start of a challenge');
  await page.keyboard.press('Enter');
  await tabTo(/^n5\b/);
  for (const key of ['ArrowLeft', 'l']) await page.keyboard.press(key);
  await shows(page, '#when', /✓ Solved · The answer is/);
});

onPage('controls keep their own keys, and pass on the others', async (page) => {
  await page.locator('#zab').check();
  await page.keyboard.press('>');
  await shows(page, '#when', /3\.301 s/);
  await page.getByText('What is checked').press(' ');
  assert.ok(await page.locator('#checks').isVisible());
  await shows(page, '#player', /Play/);
  await openCard(page, 'n4');
  await page.locator('#trouble').press('ArrowDown');
  assert.equal(await page.locator('#trouble').inputValue(), 'loss');
  for (const key of ['t', '.']) await page.keyboard.press(key);
  await shows(page, '#say', /^The network is cut/);
});

/** Returns the texts that are not wholly between the left and the right edge of the window. */
function textsCutOff() {
  const found = [];
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const range = document.createRange();
    range.selectNodeContents(walker.currentNode);
    const { left, right, width } = range.getBoundingClientRect();
    const hidden = walker.currentNode.parentElement.closest('.unseen, option, [hidden]');
    if (width && !hidden && (left < -1 || right > innerWidth + 1)) found.push(walker.currentNode.data);
  }
  return found;
}

for (const width of isNightly ? [360, 390, 768] : [360]) {
  onPage(`at a width of ${width} pixels nothing is cut off`, async (page) => {
    await page.setViewportSize({ width, height: 800 });
    await page.waitForFunction((wanted) => innerWidth === wanted, width);
    await visit(page, '');
    for (const state of [
      'the first screen',
      'the notes of a server',
      'a prediction',
      'the keys',
      'the page for teachers',
    ]) {
      await STATES[state](page);
      for (const [font, families] of Object.entries(FONTS)) {
        await page.evaluate(useFonts, families);
        assert.deepEqual(await page.evaluate(textsCutOff), [], `${state}, ${font} font`);
      }
      await page.keyboard.press('Escape');
    }
  });
}
