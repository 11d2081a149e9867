// Reports of single runs: they show the run, what a violation needed, and what would have happened without a fault.

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { violations } from './axe.js';
import { nextFrame, stop } from './browser.js';
import { removeReports, report, save } from './report.js';

after(removeReports);
after(stop);

test('a report shows the violation, what it needed, and each event', async () => {
  const page = await report(['raft/kv/canary', '--seed', '1', '--light']);
  assert.match(await page.locator('#title').textContent(), /n4 leads term 2 without entry 13/);
  assert.match(await page.locator('#event').textContent(), /n4 receives from n3: RequestVoteResponse t2 granted/);
  await page.locator('#story button').first().click();
  assert.match(await page.locator('#event').textContent(), /Needed for the violation: n5/);
  assert.match(await page.locator('#noEngine').textContent(), /schism show/);
  assert.deepEqual(page.errors, []);
});

test('P15: without its fault the same case ends otherwise', async () => {
  const page = await report(['raft/kv/canary', '--seed', '1']);
  const [split] = await page.locator('#faults label').allTextContents();
  assert.match(split, /split/);
  await page.getByRole('button', { name: 'Run it' }).click();
  assert.match(await page.locator('#outcome').textContent(), /The same run again/);
  await page.locator('#faults input').first().uncheck();
  await page.getByRole('button', { name: 'Run it' }).click();
  assert.match(await page.locator('#outcome').textContent(), /Another run: valid/);
  assert.equal(await page.locator('#verdict').textContent(), 'valid');
  await page.getByRole('button', { name: 'Back to the saved run' }).click();
  assert.equal(await page.locator('#verdict').textContent(), 'raft-leader-completeness');
  await page.getByLabel('One more fault').fill('3s explode n1');
  await page.getByRole('button', { name: 'Run it' }).click();
  assert.match(await page.locator('#outcome').textContent(), /explode/);
});

test('text of a case stays text', async () => {
  const file = save('raft/kv/calm');
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace(/put (\w) (\S+)/, 'put $1 </script><img/src=x/onerror=document.title=1>'),
  );
  const page = await report([file, '--light']);
  assert.match(await page.locator('#story').textContent(), /<img\/src=x/);
  assert.equal(await page.locator('#story img').count(), 0);
  assert.deepEqual(page.errors, []);
});

test('the diagram is steered with the keyboard', async () => {
  const page = await report(['raft/kv/split-2-3', '--light']);
  await page.locator('#diagram').focus();
  const picture = () => page.evaluate(() => document.getElementById('diagram').toDataURL());
  const whole = await picture();
  await page.keyboard.press('+');
  await nextFrame(page);
  assert.notEqual(await picture(), whole);
  await page.keyboard.press('0');
  await nextFrame(page);
  assert.equal(await picture(), whole);
  await page.keyboard.press('.');
  assert.match(await page.locator('#event').textContent(), /Start/);
});

/** Writes a case whose clients do the same work many times, without a pause; returns its file. */
function longCase() {
  const file = save('raft/kv/calm');
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace(
      /(-- workload --\n)([^]*?)(?=-- )/,
      (_, head, work) => head + work.replace(/^(c\d) \S+/gm, '$1 1ms').repeat(80),
    ),
  );
  return file;
}

test('a run of 100,000 events opens', async (t) => {
  const page = await report([longCase(), '--light']);
  const { ready, events } = await page.evaluate(() => ({
    ready: performance.now(),
    events: JSON.parse(document.getElementById('data').textContent).events.at.length,
  }));
  assert.ok(events > 100_000, `${events} events`);
  t.diagnostic(`${events} events: open after ${ready.toFixed(0)} ms (aim 2000)`);
  const frames = await page.evaluate(async () => {
    const times = [];
    for (const key of '++++++++++') {
      document.getElementById('diagram').dispatchEvent(new KeyboardEvent('keydown', { key }));
      await new Promise(requestAnimationFrame);
      const begun = performance.now(); // the report draws in this frame, behind this function
      await new Promise((done) => {
        setTimeout(done);
      });
      times.push(performance.now() - begun);
    }
    return times.sort((a, b) => a - b);
  });
  t.diagnostic(`a redraw takes ${frames[5].toFixed(1)} ms (aim 16)`);
  assert.deepEqual(page.errors, []);
});

for (const dark of [false, true]) {
  for (const width of [360, 1280]) {
    test(`axe-core finds nothing, ${dark ? 'dark' : 'light'}, ${width} pixels`, async () => {
      const page = await report(['raft/kv/canary', '--seed', '1', '--light'], { dark, width });
      assert.deepEqual(await violations(page), []);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    });
  }
}
