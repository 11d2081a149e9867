// The command makes the runs of the page. Each reads links with its own code, so these tests compare the two.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { open, pageFile, stop } from './browser.js';
import { choose, drag, freePlay, press, seek, shows, text, visit } from './reader.js';

// The name of the folder, and so every link, has characters that a shell would interpret.
const folder = mkdtempSync(join(tmpdir(), "it's $(exit) "));
copyFileSync(new URL(pageFile), join(folder, 'page.html'));
symlinkSync(process.env.SCHISM, join(folder, 'schism'));
const page = await open({ url: pathToFileURL(join(folder, 'page.html')).href });

after(async () => {
  await stop();
  rmSync(folder, { recursive: true });
});

// The page's engine records the digest of each run in window.digests.
await page.evaluate(() => {
  const run = window.schismRun;
  window.digests = [];
  window.schismRun = (experiment) => {
    const answer = run(experiment);
    window.digests.push(JSON.parse(answer).film?.digest);
    return answer;
  };
});

const options = { cwd: folder, encoding: 'utf8', env: { ...process.env, PATH: `${folder}:${process.env.PATH}` } };

const digestsIn = (output) => [...output.matchAll(/^verdict .* digest (\w{16})$/gm)].map((found) => found[1]);

for (const protocol of ['raft', 'zab']) {
  test(`the shared command reports a split-brain from free play in ${protocol}`, async () => {
    await freePlay(page);
    await page.locator(`#${protocol}`).check();
    await page.getByText('Rules of the servers').click();
    await page.getByLabel(/^ ?No quorum rule/).check();
    await seek(page, 4);
    await drag(page, 'n2', 'left');
    await choose(page, 'c1', protocol === 'zab' ? 'Sync and read color' : 'Read color');
    await shows(page, '.client', /delete color✓ committed/);
    await press(page, 'Share');
    const command = await page.locator('#command:visible').inputValue();
    assert.match(command, /^schism run 'file:.*it'\\''s.*#v=2&.*'$/);

    const { status, stdout, stderr } = spawnSync('sh', ['-c', command], options);
    assert.equal(status, 1, stderr);
    assert.deepEqual(digestsIn(stdout), await page.evaluate(() => window.digests.slice(-1)));
    assert.match(stdout, new RegExp(`^VIOLATION ${protocol}-commit-quorum: `, 'm'));
    assert.match(stdout, /^ {2}split-brain +invalid: .* without a quorum/m);
    assert.deepEqual(page.errors, []);
  });
}

const released = JSON.parse(readFileSync(new URL('released-links.json', import.meta.url)));
const SMALL = '#v=2&protocol=raft&servers=3&at=0&seconds=2&work=at+1s+put+x+1';

for (const [name, link, isAccepted] of [
  ...released.map(({ name, link }) => [name, link, true]),
  ['the opening', '#', true],
  ['a chapter without a step', '#v=2&chapter=quorum', true],
  ['a step with both protocols', '#v=2&chapter=comparison&step=5', true],
  ['a step that the reader has changed', `${SMALL}&chapter=quorum&step=2`, true],
  ['a repeated field', `${SMALL}&servers=4&v=1`, true],
  ['switches in any order', `${SMALL}&switch=no-pre-vote&switch=lease-reads&switch=no-pre-vote`, true],
  ['a lone percent sign', `${SMALL}&schedule=1s+links+n3+->+n2+loss+50%`, true],
  ['special characters', `${SMALL}&&work=%0Aat%201.5s+put+y+%C3%A9%26%2B=;%0A&panel`, true],
  ['a run that has changed', `${SMALL}&run=00000000`, true],
  ['a later version', `${SMALL}&v=3`, false],
  ['no instant', SMALL.replace('&at=0', ''), false],
  ['no client', SMALL.replace(/&work.*/, ''), false],
  ['an empty seed', `${SMALL}&seed=`, false],
  ['an unknown step', `${SMALL}&chapter=quorum&step=99`, false],
  ['a fault at a missing server', `${SMALL}&schedule=1s+crash+n4`, false],
  ['a link that was cut off', released[0].link.replace(/%0A2\.2s.*/, ''), false],
]) {
  test(`the page and the command agree on ${name}`, async () => {
    await visit(page, `${SMALL}&seed=99`); // the page does not repeat the run that it shows already
    await page.evaluate(() => (window.digests = []));
    await visit(page, link);
    const { status, stdout, stderr } = spawnSync(process.env.SCHISM, ['run', link], options);

    const notice = await text(page, '#notice');
    const hasChanged = notice.startsWith('This run differs');
    assert.equal(notice === '' || hasChanged, isAccepted);
    assert.equal(stderr.includes('the shared run had'), hasChanged, stderr);
    assert.equal(status !== 2, isAccepted, stderr);
    if (!isAccepted) return;
    // For a changed step, the page first runs the step itself.
    const runs = link.includes('both') || link.includes('comparison') ? 2 : 1;
    assert.deepEqual(digestsIn(stdout), (await page.evaluate(() => window.digests)).slice(-runs));
  });
}

// A misspelled schedule would give a run without its faults.
test('the page and the command refuse an unknown field', async () => {
  const link = `${SMALL}&shedule=1s+crash+n1`;
  await visit(page, link);
  const { status, stderr } = spawnSync(process.env.SCHISM, ['run', link], options);

  assert.match(await text(page, '#notice'), /the unknown field “shedule”/);
  assert.equal(status, 2, stderr);
  assert.match(stderr, /the unknown field "shedule"/);
});
