// Walks through each chapter, and does its exercise.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { stop } from './browser.js';
import { catalog, choose, drag, onPage, press, seek, shows, text, until, visit } from './reader.js';
import { inspect } from './screens.js';

after(stop);

const ALL_STEPS = catalog.chapters.flatMap(({ steps }) => steps);
const JARGON =
  'term,no-op,revision,quorum,pre-vote,leader completeness,candidate,log,index,zxid,epoch,lease,tombstone,basic raft';

/** Returns the terms on the screen that only a later step teaches. */
async function earlyTerms(page, step) {
  const shown = `${await page.locator('#stage:visible, #panel, #strip, #summary').allInnerTexts()} ${await text(page, '#ribbon text')}`;
  return JARGON.split(',').filter((term) => {
    const taught = ALL_STEPS.findIndex((other) => other.text.toLowerCase().includes(`*${term}*`));
    assert.ok(taught >= 0, `no step teaches ${term}`);
    return ALL_STEPS.indexOf(step) < taught && new RegExp(`\\b${term}s?\\b`, 'i').test(shown);
  });
}

/** Opens the details of a step and closes them. Returns their terms that only a later step teaches. */
async function readDetails(page, step) {
  await press(page, 'Details');
  assert.equal(await text(page, '#card:visible p'), step.details);
  const terms = await earlyTerms(page, step);
  await page.keyboard.press('Escape');
  return terms;
}

/** Plays, and expects the attempt to fail with a reason. Then starts the exercise again. */
async function fails(page, reason) {
  await until(page, /Not solved/, '#when');
  await shows(page, '#say', reason);
  await press(page, 'Try again');
}

/** Expects a hint. Then starts the exercise again. */
async function hints(page, hint) {
  await shows(page, '#more', hint);
  assert.deepEqual(await inspect(page, 'hint'), []);
  await press(page, 'Try again');
}

async function dropRequests(page, ...receivers) {
  await choose(page, 'n1', 'Force timeout');
  for (const to of receivers) {
    await press(page, `RequestVote from n1 to ${to}`);
    await shows(page, '#card', /Will you vote for me in term 2\?/);
    await press(page, 'Drop it');
  }
}

/** Wrong attempts at each exercise, and then a right one. */
const EXERCISES = {
  async 'split-brain'(page) {
    await drag(page, 'n1', 'right');
    await hints(page, /n1 and n5 are apart/);
    await press(page, 'heal');
    await fails(page, /the cut is healed/);
    await drag(page, 'n3', 'left');
    await until(page, /n3 leads/);
    await shows(page, '.verdict b', /^3 of 5: can commit \| 2 of 5: frozen$/);
  },
  async quorum(page) {
    for (const name of ['n1', 'n2', 'n3']) await choose(page, name, 'Pause');
    await fails(page, /Use only crashes/);
    for (const name of ['n1', 'n2']) await choose(page, name, 'Crash');
    await shows(page, '.verdict b', /3 of 5: can commit/);
    await shows(page, '#more', /Crash another one/);
    await choose(page, 'n3', 'Crash');
    await choose(page, 'c2', 'Delete color');
    await shows(page, '[data-client="1"]', /waits/);
  },
  async election(page) {
    await dropRequests(page, 'n2', 'n3', 'n4', 'n5');
    await fails(page, /Would fewer do/);
    await dropRequests(page, 'n2', 'n3', 'n4');
    await press(page, 'Undo');
    await until(page, /n1 leads term 2, elected by n1, n4 and n5/);
    await fails(page, /n1 won, with 2 of 4/);
    await dropRequests(page, 'n2', 'n3', 'n4');
    await seek(page, 2.1);
    await shows(page, '.server.candidate', /n1 term 2.*2 votes/);
  },
  async replication(page) {
    await until(page, /elected a leader first/, '#more');
    await hints(page, /heal at once/);
    await seek(page, 3);
    await press(page, 'heal');
    await until(page, /Not solved/, '#when');
    assert.doesNotMatch(await text(page, '#panel'), /green/);
    await fails(page, /overwritten again/);
    await press(page, 'heal');
  },
  async etcd(page) {
    await choose(page, 'c2', 'Compact the history');
    await fails(page, /compacted before you read it/);
    await choose(page, 'c2', 'Read at revision 2');
    await shows(page, '#say', /color = blue \(revision 2\)/);
    await choose(page, 'c2', 'Compact the history');
    await choose(page, 'c2', 'Read at revision 2');
    await shows(page, '#say', /that revision is compacted/);
    await choose(page, 'c2', 'Read color');
    await shows(page, '#say', /color = green/);
  },
  async zookeeper(page) {
    await until(page, /session of c1 has expired/);
    await choose(page, 'c2', 'Take the lock');
    await fails(page, /was never refused/);
    await choose(page, 'c2', 'Take the lock');
    await shows(page, '#say', /already exists/);
    await shows(page, '#more', /Hint: Play until/);
    await until(page, /Hint: Now let c2/, '#more');
    await shows(page, '#say', /session of c1 has expired/);
    await choose(page, 'c2', 'Take the lock');
    await shows(page, '#panel', /lock.*session of c2/);
  },
  async comparison(page) {
    await press(page, 'Back');
    await press(page, 'Default read');
    await shows(page, '[data-client="1"]', /etcd → greenZooKeeper → blue, stale/);
    await visit(page, '#v=2&chapter=comparison&step=9');
    await drag(page, 'n1', 'left');
    await hints(page, /n5 is not cut off/);
    await drag(page, 'n5', 'left');
    await shows(page, '#say', /^The network is partitioned: n5 \| [^.]+\.$/); // told once for both systems
    await choose(page, 'c1', 'Write color = green');
    await shows(page, '#say', /^c1 asks to write color = green\. etcd: A commit [^.]+\. ZooKeeper: c1 is connected/);
    await hints(page, /c1's side has no quorum/);
    await drag(page, 'n5', 'left');
    await until(page, /Hint: Now click c2/, '#more');
    await shows(page, '.verdict b', /4 of 5: can commit/);
    await choose(page, 'c2', 'Write color = green');
    await until(page, /etcd ✓ committedZooKeeper ✓ committed/, '[data-client="1"]');
  },
};

catalog.chapters.forEach(({ name, title, steps, outcome }, place) => {
  onPage(title, async (page) => {
    const defects = [];
    await press(page, `${place + 1} ${title}`);
    for (const [i, step] of steps.entries()) {
      assert.equal(await text(page, '#say'), step.text.replaceAll('*', ''));
      if (steps[i - 1]?.answers) await shows(page, '#when', /prediction was right/);
      if (step.answers) {
        assert.doesNotMatch(await text(page, '.verdict, #verdict'), /commit|frozen|violated/);
        assert.equal(await page.locator('#stage .live, [data-panel=data]').count(), 0);
      } else if (!step.run.switches.includes('half-is-enough')) await shows(page, '#verdict', /^✓/);
      if (step.focus) assert.ok(await page.locator('.marked, #frames rect').count(), `step ${i + 1} marks nothing`);
      if (step.focus.includes('events')) await shows(page, '#panel p.marked', /watch/);
      defects.push(...(await earlyTerms(page, step)));
      defects.push(...(await inspect(page, `${place + 1}-${name}-${String(i + 1).padStart(2, '0')}`)));
      if (step.details) defects.push(...(await readDetails(page, step)));
      else assert.equal(await text(page, '#details'), '');
      if (step.answers) await press(page, step.answers[step.right]);
      else if (i + 1 < steps.length) await page.keyboard.press(i % 2 ? 'PageDown' : 'ArrowRight');
    }
    await press(page, 'Show the answer');
    assert.ok((await text(page, '#say')).endsWith(outcome));
    await page.waitForFunction(() => location.hash.includes('schedule='));
    await visit(page, new URL(page.url()).hash); // as the Back button does
    await shows(page, '#when', /The answer/);
    assert.doesNotMatch(await text(page, '#chapters [aria-current=true]'), /✓/, 'the answer is no attempt');
    await press(page, 'Try again');
    await EXERCISES[name](page);
    await until(page, /✓ Solved/, '#when');
    assert.ok((await text(page, '#say')).endsWith(outcome));
    await shows(page, '#chapters [aria-current=true]', /✓/);
    defects.push(...(await earlyTerms(page, steps.at(-1))));
    defects.push(...(await inspect(page, `${place + 1}-${name}-solved`)));
    assert.deepEqual(defects, []);
  });
});
