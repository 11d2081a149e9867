// Reports of single runs: they show the run, what a violation needed, and what would have happened without a fault.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { violations } from './axe.js';
import { isNightly, stop } from './browser.js';
import { removeReports, report, save, shrink } from './report.js';

after(removeReports);
after(stop);

const CANARY = ['raft/kv/canary', '--seed', '1'];

const SCREENS = { laptop: { width: 1366, height: 768 }, phone: { width: 390, height: 844 } };

/**
 * Waits until an element with the text exists, and returns it. Tests read nothing after an action without this.
 * @param {import('playwright-core').Page} page
 * @param {string} selector
 * @param {string|RegExp} hasText
 */
async function shown(page, selector, hasText) {
  const element = page.locator(selector).filter({ hasText }).first();
  await element.waitFor({ state: 'attached' });
  return element;
}

/** For some runs, the elements that show the cause. */
const CAUSES = {
  'raft/kv/canary --seed 1': [
    ['#title', 'A new leader lacked a committed entry'],
    ['#detail', 'n4 leads term 2 without entry 12'],
    ['#otherText', /The run passes without the fault .*split/],
    ['#rule', 'A leader must have every entry'],
    ['#cause li', /n5 commits entry 12 .* 3 of 5/],
    ['#cause li', /n4 leads term 2 .* n3 n4, 2 of 5/],
    ['#diagram text', 'partition {n1 n2 n5} | {n3 n4}'],
    ['#diagram text', 'RequestVote t2 last 11^1'],
    ['#diagram path.lost', /n4 → n5: PreVote.*cut/],
  ],
  'zab/zk/pipe-sync --seed 1': [
    ['#detail', /get \/x -> 2\.4 .* misses `set \/x 2\.10 -> ok/],
    ['#cause li', /n5 answers c6: sync \/x .* only n5, 1 of 5/],
    ['#diagram text', 'leads epoch 1'],
    ['#diagram text', 'leads epoch 2'],
  ],
  'etcd/unsafe-lock --seed 3': [
    ['#cause li', 'c2 takes the lock'],
    ['#cause li', /lease 20002 has reached its deadline.*c2 is paused/],
    ['#cause li', 'c4 takes the lock'],
    ['#diagram rect.gap', 'c2 paused'],
  ],
};

for (const [run, elements] of Object.entries(CAUSES)) {
  test(`the cause of ${run} is on the first screen`, async () => {
    const page = await report([...run.split(' '), '--light'], { width: 1280, height: 720 });
    const badges = ['1', '2', '3'].map((number) => ['.badge text', number]);
    for (const [selector, text] of [
      ...elements,
      ...badges,
      ['#diagram text', 'violation'],
      ['#legend li:not([hidden])', 'message'],
    ]) {
      const { x, y, width, height } = await (await shown(page, selector, text)).boundingBox();
      assert.ok(x >= 0 && y >= 0 && x + width <= 1280 && y + height <= 720, `${text} is at ${x}, ${y}`);
    }
    assert.deepEqual(page.errors, []);
  });
}

test('each event can be searched, selected and linked', async () => {
  const page = await report([...CANARY, '--light']);
  await shown(page, '#event', /n4 receives from n3: RequestVoteResponse t2 granted; counts yes from \{n3 n4\}/);
  await shown(page, '#next', 'schism shrink raft/kv/canary --seed 1');
  await page.locator('.badge').filter({ hasText: 'commits entry 12' }).click();
  await shown(page, '#needed [aria-current]', 'commits 12');
  await page.getByLabel('Search').fill('n2 receives +5^1');
  await (await shown(page, '#matches a', 'n2 receives from n5')).click();
  await shown(page, '#diagram path.key', /n5 → n2: .*\+5\^1/);
  await page.reload();
  await shown(page, '#event p', /^n2 receives from n5: .*\+5\^1/);
  await page.goto(page.url().replace(/#.*/, '#e99999'));
  await page.reload();
  await shown(page, '#instant', 'Event 656');
  assert.deepEqual(page.errors, []);
});

test('clients that have no part in the explanation get no lane', async () => {
  const page = await report([...CANARY, '--light']);
  const lanes = () => page.locator('#diagram .name').allTextContents();
  const relevant = await lanes();
  await page.getByLabel('only relevant messages').uncheck();
  const all = await lanes();
  const omitted = all.filter((name) => !relevant.includes(name));
  assert.ok(omitted.length > 0 && omitted.every((name) => name.startsWith('c')), `${relevant} of ${all}`);
});

test('no server follows itself during an election of ZAB', async () => {
  const page = await report(['zab/zk/calm', '--faults', '1s call put x 1', '--light']);
  const roles = await page.evaluate(() =>
    Array.from({ length: 400 }, (_, i) => {
      history.replaceState(null, '', `#e${i + 1}`);
      dispatchEvent(new HashChangeEvent('hashchange'));
      return [...document.querySelectorAll('#servers tr')].map((row) => row.textContent).join('\n');
    }).join('\n'),
  );
  assert.match(roles, /^n\dfollows n\d/m);
  assert.doesNotMatch(roles, /^(n\d)follows \1/m);
});

test('logs are aligned by position', async () => {
  const page = await report([...CANARY, '--light']);
  await page.getByLabel('all log positions').check();
  await shown(page, '#positions th:nth-child(14)', '12: conflict');
  const column = await page.locator('#servers td:nth-child(14)').allTextContents();
  assert.deepEqual(
    column.map((text) => text.split(' ')[0]),
    ['12^1', '12^1', '', '12^2', '12^1'],
  );
});

test('a report has the terms of its protocol, and only the faults before its violation', async () => {
  const page = await report(['zab/zk/pipe-sync']);
  await shown(page, '#servers .entry', '2:8 setDataTxn /x 2.10');
  await shown(page, '#needed', 'leads epoch 2');
  const times = (await page.locator('#faults label').allTextContents()).map(parseFloat);
  assert.ok(times.length > 0 && times.every((time) => time < 5.9), `${times}`);
});

test('a report tells its story once, and omits what does not apply', async () => {
  const visible = (page, selector) => page.locator(selector).filter({ visible: true }).allTextContents();
  const failing = await report([...CANARY, '--light']);
  const titles = await visible(failing, 'h2');
  assert.ok(titles.includes('Events that led to the violation') && !titles.includes('Story'), `${titles}`);
  assert.ok(!titles.some((title) => title.startsWith('What if')), `${titles}`);
  const legend = await visible(failing, '#legend li');
  assert.ok(legend.includes('partition') && !legend.includes('down or paused'), `${legend}`);
  const passing = await report(['raft/kv/calm', '--light']);
  assert.ok((await visible(passing, 'h2')).includes('Story'));
  assert.ok(!(await visible(passing, '#legend li')).includes('partition'));
});

test('each fault of a shrunk run is a numbered step, and the boldest mark of the diagram', async () => {
  const page = await report([shrink('outage/old-data-2024', '--seed', '29'), '--light'], SCREENS.phone);
  const { schedule } = await page.evaluate(() => JSON.parse(document.getElementById('data').textContent));
  const faults = schedule.filter((line) => !/ (restart|recover|heal|mend)\b/.test(line));
  assert.ok(faults.length > 1, `${schedule}`);
  for (const selector of ['#cause .breaks', '#diagram .fault.breaks', '#diagram .badge rect'])
    assert.equal(await page.locator(selector).count(), faults.length, selector);
  const widths = (selector) =>
    page.locator(selector).evaluateAll((all) => all.map((path) => parseFloat(getComputedStyle(path).strokeWidth)));
  assert.ok(
    Math.min(...(await widths('#diagram .fault.breaks'))) > Math.max(...(await widths('#diagram path:not(.breaks)'))),
  );
});

/** Returns the labels and numbers of the diagram that cover another one or an arrow, or leave the diagram. It runs in the page. */
function coveredLabels() {
  const diagram = document.getElementById('diagram');
  const frame = diagram.getBoundingClientRect();
  const boxOf = (element) =>
    Object.assign(element.getBoundingClientRect(), {
      text: element.closest('.badge')?.lastChild.textContent ?? element.textContent,
    });
  const boxes = [...diagram.querySelectorAll(':not(.badge) > text, .badge > :is(circle, rect)')].map(boxOf);
  const meet = (a, b) => a.left + 1 < b.right && b.left + 1 < a.right && a.top + 1 < b.bottom && b.top + 1 < a.bottom;
  const points = [...diagram.querySelectorAll('.message')].flatMap((arrow) =>
    Array.from({ length: 100 }, (_, i) => arrow.getPointAtLength((arrow.getTotalLength() * i) / 99)),
  );
  const isOnArrow = (box) =>
    points.some(({ x, y }) => {
      const [left, top] = [frame.left + x, frame.top + diagram.clientTop + y];
      return meet(box, { left, right: left, top, bottom: top });
    });
  // The text in the bar of an operation or a reign is on the lane, where arrows begin and end.
  const free = [...diagram.querySelectorAll('text:is(.soft, .strong, .lost)')].map(boxOf);
  return [
    ...boxes.flatMap((a, i) => boxes.slice(i + 1).flatMap((b) => (meet(a, b) ? `${a.text} covers ${b.text}` : []))),
    ...boxes
      .filter((box) => box.left < frame.left || box.right > frame.right + 1)
      .map((box) => `${box.text} is cut off`),
    ...free.filter(isOnArrow).map((box) => `${box.text} covers an arrow`),
  ];
}

/** The arguments of schism show for reports with partitions, pauses, crashes and many faults. */
const CROWDED = {
  partition: () => CANARY,
  leaders: () => ['zab/zk/pipe-sync', '--seed', '1'],
  pause: () => ['etcd/unsafe-lock', '--seed', '3'],
  crashes: () => [shrink('outage/old-data-2024', '--seed', '29')],
};

for (const [name, args] of Object.entries(CROWDED)) {
  test(`no label covers another in the report with ${name}`, async () => {
    const page = await report([...args(), '--light']);
    for (const [screen, size] of Object.entries(SCREENS)) {
      await page.setViewportSize(size);
      await page.evaluate(() => dispatchEvent(new Event('resize'))); // the browser's own event may come later
      if (process.env.SCREENSHOTS)
        await page.screenshot({ path: `${process.env.SCREENSHOTS}/report-${name}-${screen}.png`, fullPage: true });
      assert.equal(await page.locator('.badge').count(), await page.locator('#cause li').count(), screen);
      assert.deepEqual(await page.evaluate(coveredLabels), [], screen);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), size.width, screen);
    }
  });
}

test('P15: without its fault the same case ends otherwise', async () => {
  const page = await report(CANARY);
  const run = page.getByRole('button', { name: 'Run it' });
  await run.click();
  await shown(page, '#outcome', 'The same run again');
  await page.getByLabel('split').uncheck();
  await run.click();
  await shown(page, '#outcome', 'Another run: valid');
  await shown(page, '#verdict', /^valid$/);
  await shown(page, '#otherRun li:first-child', 'split');
  await page.getByRole('button', { name: 'Back to the saved run' }).click();
  await shown(page, '#verdict', 'raft-leader-completeness');
  await page.getByLabel('One more fault').fill('3s explode n1');
  await run.click();
  assert.doesNotMatch(await (await shown(page, '#outcome', 'explode')).textContent(), /line \d/);
  await page.getByLabel('split').uncheck();
  await page.getByLabel('One more fault').fill('3s crash n4; 4s crash n5');
  await run.click();
  await shown(page, '#outcome', 'Another run: valid');

  const [download] = await Promise.all([page.waitForEvent('download'), page.getByText('save its case').click()]);
  const file = join(mkdtempSync(join(tmpdir(), 'what-if-')), download.suggestedFilename());
  await download.saveAs(file);
  const output = execFileSync(process.env.SCHISM, ['replay', file], { encoding: 'utf8' });
  rmSync(dirname(file), { recursive: true });
  assert.match(output, /crash n4|n4 crashes/);
});

test('the violating line is shown whole, and the address follows the key v', async () => {
  const page = await report(CANARY, SCREENS.laptop);
  const line = await shown(page, '#needed [aria-current]', '');
  const [list, box] = [await page.locator('#needed').boundingBox(), await line.boundingBox()];
  assert.ok(box.y + box.height <= list.y + list.height + 1, 'the line is cut off');
  await page.locator('#diagram').press(',');
  await page.locator('#diagram').press('v');
  assert.equal(new URL(page.url()).hash, `#e${await line.getAttribute('data-event')}`);
});

const OUTAGE = ['--set', 'members=n1,n2,n3,n4:observer,n5:observer', '--faults', '2s crash {n1 n2} for 10s', '--light'];

test('a report has the settings, the summary and the timeline of the terminal', async () => {
  const page = await report(['zab/zk/calm', ...OUTAGE], SCREENS.phone);
  assert.match(await page.locator('#remarks').innerText(), /n4:observer/);
  assert.match(await page.locator('#summary').innerText(), /outage: 10\.[^]*split-brain[^]*porcupine/);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), SCREENS.phone.width);
  assert.ok((await page.locator('#story li').count()) < 20);
  await page.getByLabel('every operation').check();
  assert.ok((await page.locator('#story li').count()) > 100);
});

test('a run without a violation is to scale, and opens at its faults', async () => {
  const page = await report(['zookeeper/defaults', ...OUTAGE]);
  const lane = await page.locator('#diagram .lane').first().boundingBox();
  const share = async () => Number(await page.locator('#diagram .gap').first().getAttribute('width')) / lane.width;
  assert.ok((await share()) > 0.4);
  assert.ok((await page.locator('#diagram text').allTextContents()).includes('crash {n1 n2} for 10s'));
  assert.deepEqual(await page.evaluate(coveredLabels), []);

  await page.getByRole('button', { name: 'Whole run' }).click();
  const { end } = await page.evaluate(() => JSON.parse(document.getElementById('data').textContent));
  const drawn = ((await share()) * end) / 1e9;
  assert.ok(Math.abs(drawn - 10) < 0.1, `the outage is drawn as ${drawn} s`);

  const warning = page.getByText('The axis is not to scale');
  assert.ok(await warning.isHidden());
  await page.getByLabel('time to scale').uncheck();
  assert.ok(await warning.isVisible());
  assert.deepEqual(page.errors, []);
});

test('the engine repeats a run past its violation', async () => {
  const faults = '1s crash n3; 3s call put x 1; 5s crash {n1 n2}; 5s wipe n2; 6s restart {n2 n3}; 9s call get x';
  const page = await report(['raft/kv/calm', '--servers', '3', '--past-violations', '--faults', faults]);
  assert.match(await page.locator('#remarks').innerText(), /does not claim to tolerate "wipe n2"/);
  assert.match(await page.locator('#further').innerText(), /not found/);
  await page.getByRole('button', { name: 'Run it' }).click();
  assert.match(await (await shown(page, '#outcome', /./)).innerText(), /The same run again/);
});

const MARKUP = '</script><img/src=x/onerror=document.title=1>';

test('text of a case stays text', async () => {
  const file = save('raft/kv/canary');
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('lease-grant lease 401 ttl 2', `put x ${MARKUP}`));
  const page = await report([file, '--light']);
  await page.getByLabel('Search').fill('<img');
  for (const id of ['cause', 'diagram', 'needed', 'servers', 'matches']) await shown(page, `#${id}`, MARKUP);
  assert.equal(await page.locator('img').count(), 0);
  assert.deepEqual(page.errors, []);
});

test('log lines of programs are listed and searched, as text', async () => {
  const page = await report([...CANARY, '--light']);
  const file = new URL(page.url());
  const logs = JSON.stringify([{ at: 3061609000, source: 'n4', text: MARKUP }]).replaceAll('<', '\\u003c');
  writeFileSync(file, readFileSync(file, 'utf8').replace('{"format":', `{"logs":${logs},"format":`));
  await page.reload();
  await shown(page, '#logs [aria-current]', `n4: ${MARKUP}`);
  await page.getByLabel('Search').fill('onerror');
  await shown(page, '#matches', 'Matches: 1');
  assert.equal(await page.locator('img').count(), 0);
});

test('the diagram is steered with the keyboard', async () => {
  const page = await report(['raft/kv/split-2-3', '--light']);
  const diagram = page.locator('#diagram');
  const whole = await diagram.innerHTML();
  await diagram.press('+');
  await page.waitForFunction((before) => document.getElementById('diagram').innerHTML !== before, whole);
  await diagram.press('0');
  await page.waitForFunction((before) => document.getElementById('diagram').innerHTML === before, whole);
  await diagram.press('.');
  await shown(page, '#event', 'Start');
});

test('the keys need no focus on the diagram, but leave fields and scrolling alone', async () => {
  const page = await report([...CANARY, '--light']);
  const event = () => Number(new URL(page.url()).hash.slice('#e'.length));
  const drawing = () => page.locator('#diagram').innerHTML();
  await page.keyboard.press('v');
  const violation = event();
  assert.ok(violation > 0, page.url());
  await page.getByLabel('all log positions').focus();
  await page.keyboard.type(',,.');
  assert.equal(event(), violation - 1);
  const wide = await drawing();
  await page.keyboard.press('+');
  await page.waitForFunction((before) => document.getElementById('diagram').innerHTML !== before, wide);

  const isTaken = (key) =>
    !document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true }));
  assert.equal(await page.evaluate(isTaken, 'ArrowLeft'), false);
  await page.getByLabel('Search').pressSequentially('v,.+');
  assert.equal(await page.getByLabel('Search').inputValue(), 'v,.+');
  assert.equal(event(), violation - 1);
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
  const frames = await page.evaluate(() => {
    const times = [...'++++++++++'].map((key) => {
      const begun = performance.now();
      document.getElementById('diagram').dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
      return performance.now() - begun;
    });
    return times.sort((a, b) => a - b);
  });
  t.diagnostic(`a redraw takes ${frames[5].toFixed(1)} ms (aim 16)`);
  assert.deepEqual(page.errors, []);
});

for (const dark of [false, true]) {
  for (const width of isNightly ? [360, 1280] : [dark ? 360 : 1280]) {
    test(`axe-core finds nothing, ${dark ? 'dark' : 'light'}, ${width} pixels`, async () => {
      const page = await report(['raft/kv/canary', '--seed', '1', '--light'], { dark, width });
      assert.deepEqual(await violations(page), []);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width);
    });
  }
}
