// "schism show --format stage" writes a page that plays one run, without the engine.

import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { violations } from './axe.js';
import { stop } from './browser.js';
import { drag, openCard, press, seek, shows, text, until } from './reader.js';
import { printed, removeReports, report } from './report.js';
import { FONTS, SIZES, sizeDefects, timelineDefects, useFonts } from './screens.js';

after(stop);
after(removeReports);

/** Takes WebAssembly away, and lets each frame last 0.1 s, whatever the speed of the machine. It runs in the page. */
function prepare() {
  delete globalThis.WebAssembly;
  let now = 0;
  globalThis.requestAnimationFrame = (draw) => setTimeout(() => draw((now += 100)));
  globalThis.cancelAnimationFrame = clearTimeout;
}

/** Presses "Play", and returns the sentences at which it rests until the end. It runs in the page. */
function playThrough() {
  const told = [];
  const scrubber = document.getElementById('scrubber');
  return new Promise((resolve) => {
    new MutationObserver(() => {
      if (scrubber.max - scrubber.value < 0.001) resolve(told);
      else told.push(document.getElementById('say').textContent.replaceAll('\u00a0', ' '));
    }).observe(document.getElementById('when'), { childList: true });
    for (let i = 0; i < 3; i++) document.dispatchEvent(new KeyboardEvent('keydown', { key: '+' }));
    document.querySelector('[data-do=play]').click();
  });
}

/** Returns the parts of the stage that cover each other or leave it. It runs in the page. */
function stageDefects() {
  dispatchEvent(new Event('resize'));
  const stage = document.getElementById('stage').getBoundingClientRect();
  const boxes = [...document.querySelectorAll('.server, .label, .client > *, .verdict > *, #conflict :is(b, span)')]
    .map((element) => Object.assign(element.getBoundingClientRect(), { text: element.textContent }))
    .filter((box) => box.width);
  const meet = (a, b) => a.left + 2 < b.right && b.left + 2 < a.right && a.top + 2 < b.bottom && b.top + 2 < a.bottom;
  return [
    ...boxes.flatMap((a, i) => boxes.slice(0, i).flatMap((b) => (meet(a, b) ? `${a.text} covers ${b.text}` : []))),
    ...boxes.filter((box) => box.bottom > stage.bottom).map((box) => `${box.text} is below the stage`),
    ...(document.documentElement.scrollWidth > innerWidth ? ['the page scrolls sideways'] : []),
  ];
}

/** Defines a test that plays the film of a run, calls check, and inspects the view that this has left. */
function onFilm(name, args, check) {
  test(name, async () => {
    const page = await report([...args, '--format', 'stage'], { script: prepare, motion: true });
    await page.emulateMedia({ reducedMotion: 'reduce' }); // "Play" then jumps from stop to stop
    await check(page, await page.evaluate(playThrough));

    const terminal = printed(args);
    for (const part of await page
      .locator('#which, #given span, #notices p, #printout span, #digest')
      .allTextContents()) {
      assert.ok(terminal.includes(part.replace(/; the film shows .*/, '')), `the terminal does not print: ${part}`);
    }

    for (const viewport of [SIZES.phone, SIZES.projector]) {
      await page.setViewportSize(viewport);
      await page.waitForFunction((width) => innerWidth === width, viewport.width);
      for (const fonts of Object.values(FONTS)) {
        await page.evaluate(useFonts, fonts);
        for (const defects of [stageDefects, timelineDefects, sizeDefects]) {
          assert.deepEqual(await page.evaluate(defects), [], `${viewport.width} pixels, ${fonts.sans}`);
        }
      }
    }
    assert.doesNotMatch(await page.locator('body').innerText(), /undefined|NaN/);
    assert.deepEqual(page.errors, []);
    await page.context().close();
  });
}

onFilm(
  'a crashed client looks crashed, and is connected to no server',
  ['zab/zk/calm', '--faults', '1s call put x 1 by c1; 2s crash c1 for 3s'],
  async (page) => {
    await seek(page, 1.9);
    assert.equal(await page.locator('.client.down').count(), 0);
    await seek(page, 3);
    await shows(page, '.client.down', /✕ crashed$/);
  },
);

const OBSERVERS = 'members=n1,n2,n3,n4:observer,n5:observer';

onFilm(
  'a film counts only voters, skips random operations, and cannot be changed',
  ['zookeeper/defaults', '--set', OBSERVERS, '--faults', '2s crash {n1 n2} for 10s; 2s disk n5 sync 9ms for 10s'],
  async (page, told) => {
    assert.match(told.join(' '), /n1 crashes.*n1 restarts/);
    assert.doesNotMatch(told.join(' '), /c\d asks/);
    assert.ok(told.length < 15, told.join('\n'));
    await shows(page, '#given', /n4:observer/);
    await shows(page, '#printout span:not(.sentence)', /2s to 12s +10s/);

    await page.setViewportSize({ width: 1280, height: 720 });
    const { y, height } = await page.locator('#summary').boundingBox();
    assert.ok(y + height <= 720, 'the verdict and the tick boxes are in the window');
    await seek(page, 1);
    await page.keyboard.press('PageDown'); // as a presenter's remote does
    await shows(page, '#say', /n1 crashes/);

    await seek(page, 8);
    await drag(page, 'n3', 'left');
    for (const key of ['m', 't', 'z']) await page.keyboard.press(key);
    await shows(page, '.verdict', /^1 of 3 voters: frozen\s*quorum: 2$/);
    await shows(page, '.voteless', /^n4 .*observer \| n5 .*observer impaired$/);
    for (const node of ['n3', 'c1']) {
      await openCard(page, node);
      await shows(page, '#card :is(button, select)', /^×$/);
      await press(page, 'Close');
    }
    assert.deepEqual(await violations(page), []);
  },
);

const FORCED =
  '1s call create /x 1; 2s split n1 n2 c1 | n3 n4 n5 c2; 2s crash {n1 n2}; 3s restart {n1 n2} with members=n1,n2; ' +
  '9s call set /x 2 at n1 by c1; 12s call delete /x at n3 by c2';

onFilm('a film counts each side by its own list', ['zookeeper/defaults', '--faults', FORCED], async (page, told) => {
  assert.match(told.join(' '), /c1 asks to write x = 2.*c2 asks to delete x/);
  await shows(page, '#verdict.broken', /✕/);
  await shows(page, '#ribbon', /✕ violation/);

  await seek(page, 8.9);
  assert.equal(await text(page, '.verdict b'), '2 of 2 voters: can commit | 3 of 5: can commit');
});

const KEY = '</script><img/src=x>*a*&amp';
const VALUE = '<u>*b*</u><!--';

onFilm(
  'a film shows markup in keys and values as text',
  ['etcd/defaults', '--faults', `3s call put ${KEY} ${VALUE}; 4s split 2|3 for 3s; 9s call get ${KEY}`],
  async (page, told) => {
    const record = `${KEY} = ${VALUE}`;
    assert.ok(told.join(' ').includes(record), told.join('\n'));

    await page.locator('#messages').check();
    await seek(page, 3);
    for (let ms = 0; ms < 200 && !(await page.locator('.message').count()); ms++) await page.keyboard.press('>');
    await page.locator('.message').first().click();
    await shows(page, '#card button', /^×$/);
    await press(page, 'Close');
    await page.locator('#messages').uncheck();

    await until(page, /2 of 5/, '#sides');
    await page.locator('#data').check();
    await openCard(page, 'n1');
    for (const part of ['.label', '#clients', '#card', '#panel', '#again']) {
      assert.ok((await text(page, part)).includes(KEY), part);
    }
    assert.equal(await page.locator('img, u').count(), 0);
    await press(page, 'Close');
    await page.locator('#logs').check();
  },
);

const REVERSED = ['--set', 'election-quorum=4', '--set', 'commit-quorum=2'];

onFilm(
  'a film counts by the declared quorums',
  ['raft/kv/calm', ...REVERSED, '--faults', '2s split leader+1 | rest for 8s'],
  async (page) => {
    await seek(page, 8);
    assert.equal(await text(page, '.verdict b'), '2 of 5: can commit | 3 of 5: frozen');
    await shows(page, '.verdict', /4 to elect, 2 to commit/);
  },
);

const GROUPS = '2 of (2 of (n1 n2 n3), 2 of (n4 n5 n6), 2 of (n7 n8 n9))';
const HIERARCHY = ['--servers', '9', '--set', `election-quorum=${GROUPS}`, '--set', `commit-quorum=${GROUPS}`];

onFilm(
  'a film counts three groups of three by their rule',
  ['raft/kv/calm', ...HIERARCHY, '--faults', '2s split n1 n2 n4 n5 | rest for 8s'],
  async (page) => {
    await seek(page, 8);
    assert.equal(await text(page, '.verdict b'), '4 of 9: can commit | 5 of 9: frozen');
    await shows(page, '.verdict', /quorum: enough to elect and to commit.*quorum: not met/);
    await shows(page, '#given', /commit-quorum 2 of \(2 of \(n1/);
  },
);
