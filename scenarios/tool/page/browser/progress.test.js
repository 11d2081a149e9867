// A student's work counts only if it is their own, and nothing erases it.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { open, pageFile, stop } from './browser.js';
import {
  catalog,
  choose,
  drag,
  onPage,
  openCard,
  press,
  seek,
  setQuorum,
  shows,
  text,
  until,
  visit,
} from './reader.js';

after(stop);

const TWO_LEADERS = catalog.challenges[1].title;

async function solveQuorumExercise(page) {
  await visit(page, '#v=2&chapter=quorum&step=6');
  for (const server of ['n1', 'n2', 'n3']) await choose(page, server, 'Crash');
  await until(page, /Solved/, '#when');
}

test('two tabs keep the marks of each other', async () => {
  const first = await open();
  const second = await first.context().newPage();
  await second.goto(pageFile);
  await second.waitForSelector('#page:not([aria-busy])', { state: 'attached' });
  await press(first, 'Free play');
  await press(first, TWO_LEADERS);
  await drag(first, 'n5', 'left');
  await until(first, /Solved/, '#when');
  await second.waitForFunction(() => localStorage.length > 0);
  await solveQuorumExercise(second);
  const stored = await second.evaluate(() => localStorage.getItem('schism: solved challenges'));
  assert.deepEqual(JSON.parse(stored), ['two-leaders', 'chapter quorum']);
  await first.locator('#chapters').getByText('✓').waitFor();
  await first.context().close();
});

onPage('a shown answer does not count, even after a further move', async (page) => {
  await visit(page, '#v=2&chapter=quorum&step=6');
  await press(page, 'Show the answer');
  await choose(page, 'n4', 'Crash');
  await press(page, 'two lesson plans, and all answers');
  await page.locator('#answers button').nth(2).click();
  await choose(page, 'c2', 'Read color');
  assert.doesNotMatch(await text(page, '#chapters, #challenges, #when'), /✓/);
  await solveQuorumExercise(page);
  await shows(page, '#chapters', /✓/);
});

onPage('another size keeps the rules, and can be undone', async (page) => {
  await page.getByText('Rules of the servers').click();
  await page.getByLabel('No quorum rule').check();
  await page.getByLabel('Number of servers').selectOption('4');
  assert.ok(await page.getByLabel('No quorum rule').isChecked());
  await until(page, /✕/, '#verdict');
  await press(page, 'Undo');
  assert.equal(await page.locator('.server').count(), 5);
});

onPage('another size says that it drops a quorum which does not fit', async (page) => {
  await setQuorum(page, 'Votes to elect', '4');
  await page.getByLabel('Number of servers').selectOption('3');
  await shows(page, '#notice', /is a majority again/);
});

onPage('another size says that it leaves a challenge, and Undo returns', async (page) => {
  await press(page, 'Four servers, all frozen');
  await drag(page, 'n1', 'left');
  await page.getByLabel('Number of servers').selectOption('5');
  await shows(page, '#notice', /This is free play/);
  await press(page, 'Undo');
  await shows(page, '#when', /^Moves: 1/);
});

onPage('Undo takes back a change of the protocol by itself', async (page) => {
  await press(page, 'heal');
  await page.locator('#zab').check();
  await press(page, 'Undo');
  assert.ok(await page.locator('#raft').isChecked());
  assert.equal(await text(page, '#heal'), 'cut');
});

onPage('the end of the longest run says so, and offers a new start', async (page) => {
  const link = '#v=2&protocol=raft&servers=5&seed=1&at=60&seconds=60&schedule=&work=at+1s+put+color+blue&work=';
  for (const move of [() => press(page, 'cut'), () => choose(page, 'c1', 'Write color = green')]) {
    await visit(page, link);
    await move();
    await shows(page, '#notice', /at most a minute/);
  }
  await press(page, 'Start again');
  await shows(page, '#stage', /2 of 5: frozen/);
});

onPage('the hint on etcd names a revision that the card offers', async (page) => {
  const { steps } = catalog.chapters.find(({ name }) => name === 'etcd');
  await visit(page, `#v=2&chapter=etcd&step=${steps.at(-1).link}`);
  for (const label of [/^Write/, /^Write/, 'Read at revision 4', /^Write/, /^Write/, 'Compact the history']) {
    await choose(page, 'c2', label);
  }
  await shows(page, '#more', /read at revision 4 again/);
  await openCard(page, 'c2');
  await shows(page, '#card .choices', /Read at revision 2.*Read at revision 4/);
});

onPage('the client of a hint shows its server', async (page) => {
  await press(page, 'ZooKeeper: a proposal without a quorum');
  await shows(page, '[data-client="0"]', /connected to n1/);
  await press(page, 'Two clients hold the lock');
  await shows(page, '[data-client="0"]', /holds the lock via n1/);
});

onPage('the arrow keys turn the steps, also after a click and beyond the last chapter', async (page) => {
  await visit(page, '#v=2&chapter=quorum&step=1');
  await openCard(page, 'n1');
  await page.keyboard.press('Escape');
  await page.keyboard.press('ArrowRight');
  await shows(page, '#when', /^Step 2 of/);

  const { name, steps } = catalog.chapters.at(-1);
  await visit(page, `#v=2&chapter=${name}&step=${steps.at(-1).link}`);
  await page.keyboard.press('ArrowRight');
  await page.keyboard.press('ArrowLeft');
  await shows(page, '#when', /Your turn/);
});

onPage('a skipped prediction gets no feedback on an earlier one', async (page) => {
  const { name, steps } = catalog.chapters[1];
  await visit(page, `#v=2&chapter=${name}&step=${steps.find(({ answers }) => answers).link}`);
  await page.keyboard.press('1');
  await shows(page, '#when', /prediction|The answer is/);
  await press(page, 'Back');
  await press(page, 'Next');
  assert.doesNotMatch(await text(page, '#when'), /prediction|The answer is/);
});

onPage('with both protocols, the verdict, the conflict and the card name each', async (page) => {
  await page.locator('#both').check();
  await openCard(page, 'c1');
  await shows(page, '#card ul', /etcd: .*ZooKeeper: /);
  await page.getByText('Rules of the servers').click();
  await page.getByLabel('No quorum rule').check();
  await seek(page, 7);
  await shows(page, '#verdict', /^Raft: ✕.* ZAB: ✕/);
  await shows(page, '#conflict', /Raft: .*ZAB has a conflict too/);
});
