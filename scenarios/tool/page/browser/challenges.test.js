// Solves each challenge with the mouse, by following the sentences on the teacher's sheet.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { stop } from './browser.js';
import { catalog, choose, drag, follow, onPage, press, seek, shows, text, trouble, until } from './reader.js';
import { inspect } from './screens.js';

after(stop);

/** The explanations that the Go tests have pinned. */
const explanations = readFileSync(new URL('../../lesson/testdata/challenges.txt', import.meta.url), 'utf8').match(
  /(?<=solved: ).*/g,
);

onPage("the teacher's solutions run, and do not count as the reader's", async (page) => {
  for (const [i, explanation] of explanations.entries()) {
    await press(page, 'two lesson plans, and all answers');
    await page.locator('#answers button').nth(i).click();
    assert.equal(await text(page, '#say b'), explanation);
  }
  assert.doesNotMatch(await text(page, '#challenges'), /solved/);
});

// This comes before the solutions, since the shared page remembers them.
onPage('a run that misses its goal is not solved', async (page) => {
  const { title, moves } = catalog.challenges.find((c) => c.name === 'small-side');
  await press(page, title);
  await press(page, 'Three');
  for (const move of moves.filter((move) => !move.includes('Votes to elect'))) await follow(page, move);
  await until(page, /That is a split-brain/);
  await shows(page, '#when', /Not solved/);
  assert.doesNotMatch(await text(page, '#challenges'), /solved/);
});

catalog.challenges.forEach(({ title, answers, right, moves, why }, i) => {
  onPage(title, async (page) => {
    const name = `challenge-${String(i + 1).padStart(2, '0')}`;
    await press(page, title);
    const defects = await inspect(page, `${name}-start`);
    await press(page, answers[right]);
    for (const move of moves) {
      await shows(page, '#when', /^Moves/);
      await follow(page, move);
    }
    await until(page, /Solved · Your prediction was right/, '#when');
    assert.equal(await text(page, '#say'), `${explanations[i]} ${why}`);
    assert.ok((await text(page, '#challenges')).includes(`${title} ✓ solved`));
    assert.deepEqual([...defects, ...(await inspect(page, `${name}-solved`))], []);
  });
});

onPage('a hint moves on once the reader has played as far as it says', async (page) => {
  await press(page, 'The server that comes back');
  await drag(page, 'n1', 'left');
  await shows(page, '#more', /Hint: Play until/);
  await seek(page, 4);
  await shows(page, '#more', /Hint: .*Now heal/);
});

onPage('no other quorum loses the committed write', async (page) => {
  await press(page, 'Try to lose a committed write');
  const others = await page.locator('[data-do=three]:not([data-with="123"])').all();
  assert.equal(others.length, 9);
  for (const quorum of others) {
    await quorum.click();
    await shows(page, '#say', /the leader of that side, n[234], has it/);
  }
});

onPage('the recipe against "unknown means failed" works', async (page) => {
  await press(page, 'Lose an uncommitted write');
  await trouble(page, 'n5', 'never arrive');
  await choose(page, 'c1', 'Write color = green');
  await until(page, /\? unknown \(kept\)committed/, '[data-client="0"]');
});

onPage("the teacher's sheet prints in full", async (page) => {
  await press(page, 'two lesson plans, and all answers');
  const path = process.env.SCREENSHOTS && `${process.env.SCREENSHOTS}/sheet.pdf`;
  const pages = String(await page.pdf({ format: 'A4', path })).match(/\/Type \/Page\b/g).length;
  assert.ok(pages >= 3, `${pages} pages cannot hold all answers`);
});
