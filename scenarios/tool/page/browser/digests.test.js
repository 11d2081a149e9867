// A run is the same everywhere: the engine comes to the recorded digests under Node and in the browser. The Go tests of
// package lesson compare the same file with runs on the machine itself.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import { open, pageFile, stop } from './browser.js';

after(stop);

const recorded = JSON.parse(readFileSync(new URL('../../lesson/testdata/digests.json', import.meta.url), 'utf8'));

/** Starts the engine of the page in this process. */
async function startHere() {
  const page = readFileSync(fileURLToPath(pageFile), 'utf8');
  const [, program] = /id="program"[^>]*>([^<]+)</.exec(page);
  const [, support] = /<script>([^]*?)<\/script>/.exec(page);
  (0, eval)(support); // eslint-disable-line no-eval -- runs the script of the page
  const go = new globalThis.Go();
  const { instance } = await WebAssembly.instantiate(gunzipSync(Buffer.from(program, 'base64')), go.importObject);
  go.run(instance);
}

/** Returns the digest of an experiment; it runs here and in the page. */
function digestOf(experiment) {
  return JSON.parse(globalThis.schismRun(JSON.stringify(experiment))).film.digest;
}

test('digests under Node', async () => {
  await startHere();
  for (const { experiment, digest } of recorded) assert.equal(digestOf(experiment), digest, experiment.schedule);
});

test('digests in the browser', async () => {
  const page = await open();
  for (const { experiment, digest } of recorded)
    assert.equal(await page.evaluate(digestOf, experiment), digest, experiment.schedule);
});
