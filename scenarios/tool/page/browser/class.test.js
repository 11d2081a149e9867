// A teacher runs a class: the sheet, the worksheet, the table of splits, and the links that students hand in.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { after } from 'node:test';
import { stop } from './browser.js';
import { catalog, choose, drag, onPage, press, sharedLink, shows, text, until, visit } from './reader.js';
import { inspect } from './screens.js';

after(stop);

const SHEET = 'two lesson plans, and all answers';

const ticks = async (page) => (await text(page, '#chapters, #challenges')).match(/✓/g)?.length ?? 0;

async function reload(page) {
  await page.reload();
  await page.waitForSelector('#page:not([aria-busy])', { state: 'attached' });
}

onPage('a list of solutions has links that show their grade, and earn no tick', async (page) => {
  await visit(page, '#v=2&chapter=split-brain&step=8');
  await drag(page, 'n3', 'left');
  await until(page, /✓ Solved/, '#when');
  await press(page, 'Two leaders at once');
  await drag(page, 'n1', 'left');
  const wrong = await sharedLink(page);
  await press(page, 'Restart');
  await drag(page, 'n5', 'left');
  await page.waitForFunction(() => /schedule=[^&]*n5\+c1/.test(location.hash));
  await reload(page); // the moves are still the reader's own
  await until(page, /✓ Solved/, '#when');
  await reload(page);
  await press(page, 'Copy the list of solved tasks');
  const list = await page.locator('#list').inputValue();
  assert.match(
    list,
    /^Solved: 2 of 23 tasks\n\nExercise 1, Split-brain\n\S+\n\nChallenge 2, Two leaders at once\n\S+$/,
  );

  await visit(page, '');
  await page.evaluate(() => localStorage.clear());
  await reload(page);
  for (const hash of list.match(/#.*/g)) {
    await visit(page, hash);
    await shows(page, '#when', /A shared run, which meets the goal/);
    await choose(page, 'c2', 'Read color');
    await page.keyboard.press('.');
  }
  await page.waitForFunction(() => location.hash.includes('get+color'));
  await reload(page);
  await shows(page, '#when', /A shared run, which meets the goal/);
  await visit(page, new URL(wrong).hash);
  await shows(page, '#when', /A shared run, which does not meet the goal/);
  assert.equal(await ticks(page), 0);

  await press(page, 'Restart');
  await drag(page, 'n5', 'left');
  await until(page, /✓ Solved/, '#when');
  assert.equal(await ticks(page), 1);
});

onPage('each link of the sheet opens the step or the challenge that it names', async (page) => {
  const plans = await page.locator('#plans').evaluate((all) => {
    const copy = all.cloneNode(true);
    for (const link of copy.querySelectorAll('a')) link.remove();
    return copy.textContent;
  });
  assert.doesNotMatch(plans, /(chapter|challenge|step)s? \d/i);

  const links = await page.locator('#teacher a').evaluateAll((all) => all.map((a) => [a.textContent, a.hash]));
  assert.ok(links.length > 50);
  for (const [label, hash] of links) {
    await visit(page, hash);
    const where = `${await text(page, '[data-mode=chapter] #chapters [aria-current=true]')} ${await text(page, '#which')}`;
    const shown = `${where} ${await text(page, '#when')}`;
    for (const word of label.replace(/chapter|challenges?|steps?|,/gi, '').split(' '))
      assert.ok(shown.includes(word), label);
    assert.doesNotMatch(shown, /shared/);
  }

  await press(page, SHEET);
  await page.getByRole('link', { name: 'Challenge 9' }).click();
  await page.waitForSelector('[data-mode=challenge]:not(:has(dialog[open])) .server:last-child:nth-child(4)');
});

async function copiedList(page) {
  await press(page, 'Copy the list of solved tasks');
  const list = await page.locator('#list').inputValue();
  await press(page, 'Close');
  return list;
}

async function solveFirstExercise(page, server) {
  await visit(page, '#v=2&chapter=split-brain&step=8');
  await drag(page, server, 'left');
  await until(page, /✓ Solved/, '#when');
}

onPage('a new solution replaces the link of the old one, and the next student can clear all', async (page) => {
  await solveFirstExercise(page, 'n3');
  const first = await copiedList(page);
  await solveFirstExercise(page, 'n2');
  await page.waitForURL(/schedule=/);
  await reload(page);
  assert.notEqual(await copiedList(page), first);

  await press(page, 'Copy the list of solved tasks');
  page.once('dialog', (question) => question.dismiss());
  await press(page, 'Clear the solved tasks');
  assert.ok((await ticks(page)) > 0);
  page.once('dialog', (question) => question.accept());
  await press(page, 'Clear the solved tasks');
  assert.equal(await ticks(page), 0);
  assert.deepEqual(await page.evaluate(() => Object.keys(localStorage)), ['schism: cleared']);
  await page.goBack();
  await page.locator('#when').getByText('A shared run, which meets the goal').waitFor();
  assert.equal(await ticks(page), 0);
});

onPage('a teacher checks a whole list from a local file, which opens at its top', async (page) => {
  await solveFirstExercise(page, 'n3');
  await press(page, 'Two leaders at once');
  await drag(page, 'n1', 'left');
  const wrong = await sharedLink(page);
  await press(page, 'Restart');
  await drag(page, 'n5', 'left');
  await until(page, /✓ Solved/, '#when');
  await press(page, SHEET);
  await page.locator('#answers button').nth(2).click();
  const answer = await sharedLink(page);

  await press(page, 'Copy the list of solved tasks');
  assert.ok(await page.getByText('These addresses exist only on your computer').isVisible());
  assert.deepEqual(await page.locator('#list').evaluate((e) => [e.scrollHeight > e.clientHeight, e.scrollTop]), [
    true,
    0,
  ]);
  await press(page, 'Close');
  const list = (await copiedList(page)).replaceAll(/file:[^#]*/g, 'file:///elsewhere/quorum.html');

  await press(page, "check a student's list");
  await page
    .locator('#handed-in')
    .fill(
      [
        list,
        `Challenge 9 ${wrong}.`,
        `“${answer}<${answer}>”`,
        wrong.slice(0, 120),
        `${list.match(/#\S*two-leaders\S*/)}&amp;chapter=quorum&step=6`,
      ].join('\r\n'),
    );
  await press(page, 'Check');
  assert.equal(await text(page, '#marked'), 'Solved: 2 of 23 tasks');
  const marks = await page.locator('#marks li').allTextContents();
  const wanted = [
    /^Exercise 1.*✓/,
    /^Challenge 2.*✓/,
    /^Challenge 2.*not meet/,
    /^Challenge 3.*the answer/,
    /cut short/,
    /^Exercise 2.*not meet/,
  ];
  assert.equal(marks.length, wanted.length);
  for (const [i, pattern] of wanted.entries()) assert.match(marks[i], pattern);
  await page.locator('#marks a').first().click();
  await page.locator('#when').getByText('A shared run, which meets the goal').waitFor();

  await press(page, 'Free play');
  await press(page, 'Share');
  await page.locator('#link').fill(list.replaceAll('\n', ' '));
  await press(page, 'Open a pasted link');
  assert.equal(await text(page, '#marked:visible'), 'Solved: 2 of 23 tasks');
  await page.locator('#handed-in').fill(Array.from({ length: 101 }, (_, i) => `${wrong}${i}`).join('\n'));
  assert.equal(await text(page, '#marked'), '');
  await press(page, 'Check');
  await shows(page, '#marked', /at most 100 links/);
});

onPage('the worksheet has every task, and no answer', async (page) => {
  const printed = async (label) => {
    await page.evaluate(() => (window.print = () => {}));
    await press(page, label);
    await page.emulateMedia({ media: 'print' });
    const words = await page.locator('#teacher').innerText();
    await page.emulateMedia({ media: null });
    return words.replaceAll('\u00a0', ' ');
  };
  await press(page, SHEET);
  const [worksheet, sheet] = [await printed('Print a worksheet without answers'), await printed('Print this sheet')];
  const questions = [...catalog.challenges, ...catalog.chapters.flatMap(({ steps }) => steps)];
  for (const { answers = [] } of questions) for (const one of answers) assert.ok(worksheet.includes(`☐ ${one}`), one);
  for (const { task, why, outcome, moves } of [...catalog.challenges, ...catalog.chapters]) {
    assert.ok(worksheet.includes(task ?? ''));
    for (const secret of [why ?? outcome, moves[0]]) assert.ok(sheet.includes(secret) && !worksheet.includes(secret));
  }
  assert.doesNotMatch(worksheet, /misconceptions|Minutes/);
});

// Only a printout shows whether a browser cuts the dialog off after its first page.
if (process.env.FIREFOX) {
  onPage('the printed worksheet has every task, and no answer', async (page) => {
    await page.evaluate(() => (window.print = () => {}));
    await press(page, SHEET);
    await press(page, 'Print a worksheet without answers');
    const letters = (words) => words.normalize('NFKC').replaceAll(/[^a-z]/gi, '');
    const printed = letters(execFileSync('pdftotext', ['-', '-'], { input: await page.pdf(), encoding: 'utf8' }));
    for (const { title, task = title, why, outcome, moves } of [...catalog.challenges, ...catalog.chapters]) {
      assert.ok(printed.includes(letters(task)), task);
      for (const secret of [why ?? outcome, moves[0]]) assert.ok(!printed.includes(letters(secret)), secret);
    }
  });
}

onPage('a cell of the table of splits plays a run with its fate', async (page) => {
  await visit(page, '#v=2&chapter=quorum&step=splits');
  await page.getByLabel('A split that leaves n5 a quorum').selectOption('n2 n3 | rest');
  for (const [cell, sides, result, copies] of [
    [/^n5 \| rest.*and gone/, /n5 \|| \| n5\./, /unknown \(gone\)in no log/, 0],
    [/^n1 n5 \| rest.*but kept/, /n1 and n5/, /unknown \(kept\)committed/, 5],
    [/^n2 n3 \| rest.*confirmed/, /n2 and n3/, /✓ committed/, 5],
  ]) {
    await page.getByRole('button', { name: cell }).first().click();
    await shows(page, '#player', /Pause/);
    await until(page, /is partitioned/);
    await shows(page, '#say', sides);
    await page.locator('#scrubber').fill('8');
    await shows(page, '[data-client="0"]', result);
    assert.equal((await text(page, '.server')).match(/green/g)?.length ?? 0, copies);
    assert.match(await page.locator('.fate[aria-current=true]').first().getAttribute('aria-label'), cell);
  }
});

onPage('each prediction of a chapter gets its own feedback', async (page) => {
  await visit(page, '#v=2&chapter=quorum&step=2');
  await press(page, 'No');
  for (let i = 0; i < 4; i++) await press(page, 'Next');
  await shows(page, '#when', /^Step 7 of 8/);
  assert.doesNotMatch(await text(page, '#when'), /prediction|The answer is/);
});

onPage('Restart keeps the prediction, and the side that has committed gets a word', async (page) => {
  await press(page, 'Try to lose a committed write');
  await press(page, 'Yes, with the right three');
  await press(page, 'n1 n2 n3');
  await press(page, 'n2 n3 n4');
  await shows(page, '#notice', /each of them has it/);
  await press(page, 'Restart');
  await drag(page, 'n3', 'left');
  await until(page, /Solved · The answer is “No/, '#when');
  assert.deepEqual(await inspect(page, 'restart'), []);
});

onPage("a presenter's keys turn the steps after a drag, and after a click on the timeline", async (page) => {
  await visit(page, '');
  await drag(page, 'n3', 'left');
  await page.keyboard.press('PageDown');
  await shows(page, '#when', /^Step \d of/);
  await visit(page, '#v=2&chapter=quorum&step=3');
  await page.locator('#scrubber').click();
  await page.keyboard.press('ArrowRight');
  await shows(page, '#when', /^Step 4 of/);
});
