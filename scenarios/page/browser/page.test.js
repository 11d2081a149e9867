// The page does what it promises: points P1 to P14 of its design, each on its own, as a reader would try them.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { open, pageFile, stop } from './browser.js';
import { ask, cut, drag, next, openCard, said, seek, trouble } from './reader.js';

after(stop);

/** Defines a test that opens the page, and checks in the end that nothing went wrong in it. */
function onPage(name, check, options) {
  test(name, async () => {
    const page = await open(options);
    await check(page);
    assert.deepEqual(page.errors, []);
    await page.context().close();
  });
}

/** Returns the verdicts of the sides from left to right, such as "2 of 5: frozen". */
async function verdicts(page) {
  return (await page.locator('.verdict:visible b').allTextContents()).map((text) => text.replaceAll('\u00a0', ' '));
}

onPage('the first screen is cut, and says what each side may do', async (page) => {
  assert.deepEqual(await verdicts(page), ['2 of 5: frozen', '3 of 5: can commit']);
  assert.match(await page.locator('.client[data-client="0"]').textContent(), /z = 1\.2.*waits.*n1, n5: 1 missing/);
  assert.match(await page.locator('.client[data-client="1"]').textContent(), /x = 2\.2.*saved.*n2, n3, n4/);
  assert.match(await page.locator('#hint').textContent(), /drag a server across/);
});

onPage('P1: servers move across the cut by mouse and by keyboard', async (page) => {
  await drag(page, 'n2', 0);
  assert.deepEqual(await verdicts(page), ['3 of 5: can commit', '2 of 5: frozen']);
  await page.getByRole('button', { name: /^n2\b/ }).press('ArrowRight');
  assert.deepEqual(await verdicts(page), ['2 of 5: frozen', '3 of 5: can commit']);
  await page.getByLabel('Number of parts').selectOption('3');
  assert.equal((await verdicts(page)).length, 3);
});

onPage('P1: one to nine servers', async (page) => {
  for (const count of [1, 2, 4, 9]) {
    await page.getByLabel('Number of servers').selectOption(String(count));
    assert.equal(await page.locator('.server').count(), count);
    assert.match((await verdicts(page)).join(), new RegExp(`of ${count}: `));
  }
});

for (const [kind, words] of Object.entries({
  cut: 'does not hear',
  loss: 'lost half',
  latency: '400 ms',
  duplicate: 'twice',
  reorder: 'overtake',
})) {
  onPage(`P2: messages in one direction: ${kind}`, async (page) => {
    await trouble(page, 'n4', 'in', kind);
    assert.match(await said(page), new RegExp(words));
  });
}

onPage('P2: a server crashes, starts again, stands still and has a wrong clock', async (page) => {
  for (const [button, words] of [
    ['Crash', 'crashes'],
    ['Start again', 'starts again'],
    ['Stand still', 'stands still'],
    ['Go on', 'goes on'],
  ]) {
    await openCard(page, 'n3');
    await page.locator('#card').getByRole('button', { name: button }).click();
    assert.match(await said(page), new RegExp(`n3 ${words}`));
  }
  await openCard(page, 'n3');
  await page.getByLabel('Its clock').selectOption({ label: 'runs twice as fast' });
  assert.match(await said(page), /clock of n3 runs twice as fast/);
});

onPage('P4: the notes of a server have its role, term, vote and log', async (page) => {
  await openCard(page, 'n5');
  const card = page.locator('#card');
  assert.match(await card.textContent(), /term 1, voted for.*x = 2\.1.*saved.*z = 1\.2.*2 of 5 have it/);
  await page.keyboard.press('Escape');
  await next(page, 'drop');
  await openCard(page, 'n5');
  assert.match(await card.textContent(), /n5 follows n4.*z = 1\.2.*dropped/);
});

onPage('P5: Raft and ZAB side by side, on one timeline', async (page) => {
  await page.getByLabel('Both').check();
  assert.equal(await page.locator('.server').count(), 10);
  assert.match(await page.locator('#ribbon').textContent(), /leads term.*leads epoch/);
  assert.match(await page.locator('.client[data-client="1"]').textContent(), /Raft ✓ saved.*ZAB ✓ saved/);
  await page.keyboard.press('?');
  assert.match(await page.locator('#help').textContent(), /term.*epoch.*index.*zxid/);
});

onPage(
  'P6: time goes on and back, by events, milliseconds and kinds of events',
  async (page) => {
    const at = async () => Number(await page.locator('#scrubber').inputValue());
    const start = await at();
    await page.keyboard.press('>');
    assert.equal((await at()).toFixed(3), (start + 0.001).toFixed(3));
    await seek(page, 0);
    for (const [key, words] of [
      ['l', /to lead term 1/],
      ['s', /is saved/],
      ['d', /drop/],
    ]) {
      await page.keyboard.press(key);
      assert.match(await said(page), words);
    }
    await seek(page, 1);
    await page.keyboard.press(' ');
    await page.waitForFunction(() => document.getElementById('scrubber').value > 1.2);
    await page.keyboard.press(' ');
  },
  { motion: true },
);

onPage('P6: an act in the past makes a branch, and the old run is kept', async (page) => {
  const before = await page.locator('#ribbon').textContent();
  await seek(page, 3);
  await cut(page);
  assert.notEqual(await page.locator('#ribbon').textContent(), before);
  await page.getByRole('button', { name: 'Undo' }).click();
  assert.equal(await page.locator('#ribbon').textContent(), before);
});

onPage('P8: a client that hears no answer cannot know, and the history is checked', async (page) => {
  await page.getByLabel('ZAB').check();
  assert.match(await page.locator('.client[data-client="0"]').textContent(), /\? unknown/);
  assert.match(await page.locator('#verdict').textContent(), /✓ What the clients were told fits one history/);
});

onPage('P9: an old answer in three clicks, with what it saw and the newest', async (page) => {
  await openCard(page, 'c1');
  await page.locator('#card').getByRole('button', { name: 'Read x from any copy' }).click();
  await next(page, 'That is old');
  assert.match(await said(page), /x is 2\.1 \(revision 3\)\. That is old: x = 2\.2 \(4\)/);
  assert.match(await page.locator('.client[data-client="2"]').textContent(), /2\.1, old.*revision 3, newest is 4/);
});

onPage('P9: ZooKeeper reads old data, and the newest after a sync', async (page) => {
  await page.getByLabel('ZAB').check();
  await ask(page, 'c2', /^Sync, then read/);
  await next(page, 'Nothing newer was saved');
});

onPage('P10: a broken guarantee is named, and can be seen', async (page) => {
  await page.getByLabel('Number of servers').selectOption('4');
  await page.getByText('Rules of the servers').click();
  await page.getByLabel(/Half of the servers/).check();
  await seek(page, 2);
  await cut(page);
  await drag(page, 'n1', 0);
  assert.match(await page.locator('#verdict').textContent(), /✕/);
  await page.locator('#verdict').getByRole('button', { name: 'Show me' }).click();
});

onPage('P11: each event has a sentence, which is announced', async (page) => {
  assert.equal(await page.locator('#say').getAttribute('aria-live'), 'polite');
  const sentences = new Set();
  await seek(page, 0);
  for (let i = 0; i < 8; i++) {
    sentences.add(await said(page));
    await page.keyboard.press('.');
  }
  assert.equal(sentences.size, 8);
});

onPage('P12: the tour has 8 to 10 steps, and can be left', async (page) => {
  await page.getByRole('button', { name: /tour/i }).first().click();
  const count = Number(/of (\d+)/.exec(await page.locator('#when').textContent())[1]);
  assert.ok(count >= 8 && count <= 10);
  const texts = new Set([await said(page)]);
  for (let i = 1; i < count; i++) {
    await page.getByRole('button', { name: 'Next' }).click();
    texts.add(await said(page));
  }
  assert.equal(texts.size, count);
  await page.keyboard.press('Escape');
  assert.doesNotMatch(await page.locator('#when').textContent(), /Tour/);
});

onPage('all ten ways to lose a saved write fail', async (page) => {
  await page.getByRole('button', { name: 'Try to lose it' }).click();
  await page.getByRole('button', { name: 'It cannot be done' }).click();
  for (let i = 0; i < 10; i++) {
    await page.locator(`[data-three="${i}"]`).click();
    assert.doesNotMatch(await said(page), /is lost/);
  }
  assert.match(await said(page), /All ten.*You guessed right/);
});

onPage('teachers find a lesson, and a solution of each challenge', async (page) => {
  const open = () => page.getByRole('button', { name: /a lesson of 45 minutes/ }).click();
  await open();
  const count = await page.locator('#answers li').count();
  assert.equal(count, 15);
  for (let i = 0; i < count; i++) {
    if (i) await open();
    await page.locator('#answers').getByRole('button').nth(i).click();
    assert.match(await page.locator('#when').textContent(), /✓ solved/);
  }
  assert.doesNotMatch(await page.locator('#challenges').textContent(), /solved/);
});

test('P14: the page asks the network for nothing', async () => {
  const page = await open();
  const asked = [];
  page.on('request', (request) => asked.push(request.url()));
  await page.reload();
  await page.waitForSelector('#page:not([aria-busy])');
  assert.deepEqual(
    asked.filter((url) => !url.startsWith('blob:')),
    [pageFile],
  );
  await page.context().close();
});
