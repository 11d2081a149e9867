// Links show the same run to everybody, and say so if they cannot.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { nextFrame, open, pageFile, stop } from './browser.js';
import { drag, seek } from './reader.js';

after(stop);

/** Returns the address once it has the run that is shown. */
async function address(page) {
  // The page writes it 400 ms after the last change. Its timers fire in order, however busy the machine is.
  await nextFrame(page);
  return page.evaluate(() => new Promise((done) => setTimeout(() => done(location.href), 600)));
}

test('P7: a link shows the same run in a fresh profile', async () => {
  const page = await open();
  await drag(page, 'n2', 0);
  await page.getByRole('button', { name: 'Pause' }).click();
  await seek(page, 5.5);
  const link = await address(page);
  const other = await open({ url: link });
  assert.equal(await address(other), link);
  assert.match(link, /run=[0-9a-f]{8}/);
  for (const id of ['stage', 'say', 'ribbon', 'verdict']) {
    assert.equal(await other.locator(`#${id}`).textContent(), await page.locator(`#${id}`).textContent());
  }
  assert.equal(await other.locator('#notice').isVisible(), false);
});

test('the recording in the page is what its engine runs', async () => {
  const page = await open({ url: await address(await open()) });
  assert.equal(await page.locator('#notice').isVisible(), false);
});

test('P7: a link made by another version of schism says so', async () => {
  const link = (await address(await open())).replace(/run=[0-9a-f]+/, 'run=00000000');
  const page = await open({ url: link });
  assert.match(await page.locator('#notice').textContent(), /another version of schism/);
});

for (const [what, hash] of Object.entries({
  'of another form': 'v=99&protocol=raft',
  'with a part missing': 'v=1&protocol=raft',
  'with a fault that is none':
    'v=1&protocol=raft&servers=5&seed=1&at=1&seconds=8&schedule=1s+explode+n1&work=1s+put+x+1',
  'with markup': 'v=1&protocol=<img src=x onerror=alert(1)>',
})) {
  test(`a link ${what} is announced, and the first lesson is shown`, async () => {
    const page = await open({ url: `${pageFile}#${hash}` });
    assert.match(await page.locator('#notice').textContent(), /Here is the first lesson/);
    assert.match(await page.locator('#stage').textContent(), /2 of 5/);
    assert.deepEqual(page.errors, []);
  });
}

test('without WebAssembly the page shows the first lesson, and says what is missing', async () => {
  const page = await open({ script: () => delete globalThis.WebAssembly });
  assert.match(await page.locator('#notice').textContent(), /takes WebAssembly.*schism run/);
  assert.match(await page.locator('#stage').textContent(), /2 of 5/);
});
