// A link shows the same run to everybody, or explains why it cannot.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { open, stop } from './browser.js';
import { catalog, choose, drag, freePlay, onPage, press, seek, sharedLink, shows, text, visit } from './reader.js';

after(stop);

for (const { name, link, sides } of JSON.parse(readFileSync(new URL('released-links.json', import.meta.url)))) {
  onPage(`a released link opens: ${name}`, async (page) => {
    await visit(page, link);
    assert.match(await text(page, '#notice'), /^$|^This run differs from the one that was shared/);
    assert.equal(await text(page, '.verdict b:visible'), sides.join(' | '));
    assert.ok(await page.locator('#time').isVisible(), 'the link opens with all controls');
    assert.equal(await page.locator('[data-mode=challenge]').count(), Number(link.includes('challenge=')));
  });
}

onPage('each released link to a step opens that step, and not the opening', async (page) => {
  const released = readFileSync(new URL('../../lesson/testdata/released-steps.txt', import.meta.url), 'utf8');
  for (const link of released.match(/^\S+/gm)) {
    const fields = new URLSearchParams(link);
    const chapter = catalog.chapters.find(({ name }) => name === fields.get('chapter'));
    const step = chapter.steps.find((s) => s.link === fields.get('step'));
    await visit(page, `#v=2&${link}`);
    assert.equal(await text(page, '[data-mode=chapter] #say'), step.text.replaceAll('*', ''), link);
  }
});

onPage('a link shows the same run in a fresh profile', async (page) => {
  await drag(page, 'n2', 'left');
  await page.locator('#logs').check();
  await seek(page, 5.5);
  const url = await sharedLink(page);
  await page.waitForFunction((link) => location.href === link, url);
  const parts = '.server, #panel, #say, #ribbon, #verdict, #notice';
  assert.equal(await text(await open({ url }), parts), await text(page, parts));
});

onPage("a link to another computer's file can be pasted", async (page) => {
  await press(page, 'Share');
  assert.ok(await page.locator('#link-local').isVisible());
  await page.locator('#link').fill('file:///elsewhere/quorum.html#v=2&chapter=etcd&step=3');
  await press(page, 'Open a pasted link');
  assert.match(await sharedLink(page), /#v=2&chapter=etcd&step=3$/);
});

onPage('a link can be pasted within a sentence or a command', async (page) => {
  await drag(page, 'n2', 'left');
  const link = await sharedLink(page);
  for (const pasted of [`See ${link}.`, `schism run '${link}'`]) {
    await freePlay(page);
    await press(page, 'Share');
    await page.locator('#link').fill(pasted);
    await press(page, 'Open a pasted link');
    assert.equal(await sharedLink(page), link);
  }
});

onPage('a chapter counts all its steps, also one that was inserted', async (page) => {
  for (const [i, step] of ['5', 'check', '6'].entries()) {
    await visit(page, `#v=2&chapter=replication&step=${step}`);
    await shows(page, '#when', new RegExp(`^Step ${i + 5} of 8`));
  }
});

onPage('a link to a step keeps the ticks for logs and messages', async (page) => {
  const ticks = () => page.locator('#layers input').evaluateAll((all) => all.map(({ checked }) => checked));
  await visit(page, '#v=2&chapter=election&step=2');
  await page.locator('#logs').check();
  await page.locator('#messages').uncheck();
  const link = await sharedLink(page);
  await visit(page, '#v=2&chapter=election&step=2');
  assert.deepEqual(await ticks(), [true, false, false]);
  await visit(page, new URL(link).hash);
  assert.deepEqual(await ticks(), [false, true, false]);
  await shows(page, '#when', /^Step 2 of .*Predict/);
});

test('a recipient finds the dialog by the buttons that it names', async () => {
  const page = await open();
  for (const [, label] of (await text(page, '#link-local')).matchAll(/“(.*?)”/g)) {
    assert.ok(await page.getByRole('button', { name: label }).first().isVisible(), label);
    await press(page, label);
  }
  assert.ok(await page.locator('#link').isVisible());
  await page.context().close();
});

test('the film in the page is the one that its engine records', async () => {
  const page = await open();
  await press(page, 'Free play');
  await seek(page, 1.2);
  const link = await sharedLink(page);
  await visit(page, link.replace('seed=1', 'seed=2'));
  await shows(page, '#notice', /the link was cut short or edited, or is from another version/);
  await visit(page, link);
  assert.equal(await text(page, '#notice'), '');
});

for (const [what, hash] of Object.entries({
  'of another version': 'v=99&protocol=raft',
  'with a part missing': 'v=1&protocol=raft',
  'with an unknown fault': 'v=1&protocol=raft&servers=5&seed=1&at=1&seconds=8&schedule=1s+explode+n1&work=1s+put+x+1',
  'with markup': 'v=1&at=1&protocol=<img src=x onerror=alert(1)>',
  'to an unknown step': 'v=2&chapter=etcd&step=99',
  'to a step with a broken run': 'v=2&chapter=etcd&step=1&protocol=raft',
})) {
  onPage(`a link ${what} is reported, and Back returns to the reader's run`, async (page) => {
    await drag(page, 'n2', 'left');
    const own = await sharedLink(page);
    await page.waitForURL(own);
    await page.evaluate((fragment) => (location.hash = fragment), hash);
    await page.locator('#notice').getByText('This link cannot be opened').waitFor();
    assert.equal(await page.locator('[data-mode=opening]').count(), 1);
    await page.goBack();
    await page.locator('[data-mode=free]').waitFor();
    assert.equal(await sharedLink(page), own);
  });
}

test('without WebAssembly the page shows the opening and a notice', async () => {
  const page = await open({ script: () => delete globalThis.WebAssembly });
  await shows(page, '#notice', /takes WebAssembly.*schism run/);
  await shows(page, '#stage', /2 of 5: frozen/);
});

test('the page starts although the storage has a foreign value under its key', async () => {
  const page = await open({ script: () => localStorage.setItem('schism: solved challenges', '5') });
  await shows(page, '#guide', /^Start the lesson$/);
  await page.context().close();
});

onPage("Escape, Back and Learn keep the reader's place", async (page) => {
  await visit(page, '#v=2&chapter=quorum&step=splits');
  await press(page, 'Next');
  await choose(page, 'n1', 'Crash');
  await page.keyboard.press('Escape');
  await shows(page, '#when', /^Step 8 of 8/);
  await press(page, 'Next chapter');
  await press(page, 'Help');
  for (const step of ['Step 8 of 8', 'Step 7 of 8']) {
    await page.evaluate(() => history.back());
    await page.locator('#when').getByText(step).waitFor();
    assert.equal(await page.locator('.server.down').count(), step === 'Step 8 of 8' ? 1 : 0);
  }
  assert.equal(await page.locator('dialog[open]').count(), 0);
  await press(page, 'Free play');
  await press(page, 'Learn');
  await shows(page, '#when', /^Step 7 of 8/);
});

onPage('the next step begins at the top of the page', async (page) => {
  await visit(page, '#v=2&chapter=quorum&step=1');
  await page.evaluate(() => scrollTo(0, 200));
  await page.keyboard.press('ArrowRight');
  assert.equal(await page.evaluate(() => scrollY), 0);
});
