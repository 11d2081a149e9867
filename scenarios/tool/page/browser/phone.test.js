// On a small screen, a student sees each task and can tap whatever its hints name.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { isNightly, sample, stop } from './browser.js';
import { catalog, drag, follow, onPage, openCard, press, shows, text, visit } from './reader.js';

after(stop);

/** Returns the controls whose centre another element covers. It runs in the page. */
function coveredControls() {
  const controls = document.querySelectorAll('.server, .client button, #heal, #parts, #buttons button, #more button');
  return [...controls]
    .filter((control) => control.checkVisibility())
    .filter((control) => {
      control.scrollIntoView({ block: 'center' });
      const { left, top, width, height } = control.getClientRects()[0];
      return !control.contains(document.elementFromPoint(left + width / 2, top + height / 2));
    })
    .map((control) => control.textContent);
}

/** Requires that all controls can be tapped, and that those which the hint quotes exist, perhaps on a card. */
async function checkHint(page) {
  const hint = (await text(page, '#more')).replace(/.*Hint:|.*/, '');
  assert.deepEqual(await page.evaluate(coveredControls), [], hint);
  const quoted = [...hint.matchAll(/(?:[Pp]ress|[Cc]hoose) “(.*?)”/g)];
  const labels = [await text(page, 'button:visible, #parts option')];
  for (const node of quoted.length ? ['n2', 'c2'] : []) {
    await openCard(page, node);
    labels.push(await text(page, '#card :is(button, option)'));
    await page.keyboard.press('Escape');
  }
  for (const [, label] of quoted) assert.ok(labels.join(' | ').split(' | ').includes(label), hint);
}

/** Returns the moves that leave the least room for a client. The daily run makes one of them, in turn. */
const loneServers = ({ servers }, turn) =>
  [
    [`n${servers}`, 'left'],
    ['n1', 'right'],
  ].filter((_, i) => isNightly || i === turn % 2);

onPage('at 360 pixels, the controls of all hints of the challenges can be tapped', async (page) => {
  await page.setViewportSize({ width: 360, height: 720 });
  for (const [i, { title, answers, moves, start }] of catalog.challenges.entries()) {
    await press(page, title);
    await press(page, answers[0]);
    for (const [server, direction] of loneServers(start, i)) {
      await drag(page, server, direction);
      await checkHint(page);
      await press(page, 'Restart');
    }
    for (const move of moves) {
      await follow(page, move);
      await checkHint(page);
    }
  }
});

onPage('at 360 pixels, the controls of the hints of the exercises can be tapped', async (page) => {
  await page.setViewportSize({ width: 360, height: 720 });
  for (const [i, { name, steps }] of catalog.chapters.entries()) {
    for (const [server, direction] of loneServers(steps.at(-1).run, i)) {
      await visit(page, `#v=2&chapter=${name}&step=${steps.at(-1).link}`);
      await drag(page, server, direction);
      await checkHint(page);
    }
  }
});

onPage('the task of a challenge is on the first screen', async (page) => {
  for (const viewport of [
    { width: 740, height: 360 },
    { width: 360, height: 640 },
    { width: 390, height: 720 },
  ]) {
    await page.setViewportSize(viewport);
    const isAboveButtons = async () => {
      await page.evaluate(() => scrollTo(0, 0));
      const [say, more, bar] = await Promise.all(
        ['#say', '#more', '#buttons'].map((id) => page.locator(id).boundingBox()),
      );
      return say.y + say.height <= more.y + 1 && more.y + more.height <= bar.y + 1;
    };
    for (const { name, steps } of viewport.height === 640 ? sample(catalog.chapters) : []) {
      await visit(page, `#v=2&chapter=${name}&step=${steps.at(-1).link}`);
      await drag(page, 'n1', 'right');
      assert.ok(await isAboveButtons(), `the hint of the exercise on ${name}`);
    }
    for (const { title, answers, moves } of sample(catalog.challenges)) {
      await press(page, title);
      assert.ok(await isAboveButtons(), `the question of “${title}” at ${viewport.width}`);
      await press(page, answers[0]);
      await follow(page, moves[0]);
      assert.ok(await isAboveButtons(), `the hint of “${title}” at ${viewport.width}`);
    }
  }
});

onPage('a short phone keeps the list of chapters, and the names of two timelines', async (page) => {
  await page.setViewportSize({ width: 390, height: 720 });
  await visit(page, '#v=2&chapter=replication&step=2');
  assert.ok(await page.locator('#chapters').isVisible());
  await visit(page, '#v=2&chapter=comparison&step=1');
  await shows(page, '#ribbon', /Raft.*ZAB/);
});

onPage('the arrow of a request passes above a client on a narrow side', async (page) => {
  for (const width of [320, 360, 390]) {
    await page.setViewportSize({ width, height: 740 });
    await visit(page, '#v=2&chapter=quorum&step=splits');
    await page
      .getByRole('button', { name: /^n5 \| rest.*and gone/ })
      .first()
      .click();
    await page.locator('#scrubber').fill('2.6');
    const depth = await page.evaluate(() => {
      const [wire, square] = ['#requests path', '[data-client="0"] button'].map((part) =>
        document.querySelector(part).getBoundingClientRect(),
      );
      return wire.bottom - square.top;
    });
    assert.ok(depth < 2, `${depth} pixels at a width of ${width}`);
  }
});
