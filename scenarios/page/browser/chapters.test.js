// Walks through each chapter, and checks that its task ends as the teacher's sheet says.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { stop } from './browser.js';
import { catalog, choose, drag, onPage, press, seek, shows, text, until } from './reader.js';
import { inspect } from './screens.js';

after(stop);

const TASKS = {
  async 'split-brain'(page) {
    await drag(page, 'n3', 'left');
    await until(page, /n3 leads term/);
    await shows(page, '.verdict b', /^3 of 5: can commit \| 2 of 5: frozen$/);
  },
  async quorum(page) {
    for (const name of ['n1', 'n2']) await choose(page, name, 'Crash');
    await shows(page, '.verdict b', /3 of 5: can commit/);
    await choose(page, 'n3', 'Crash');
    await choose(page, 'c2', 'Delete color');
    await shows(page, '#say', /needs 3 of 5, and n5 is in contact with only 2/);
  },
  async election(page) {
    await choose(page, 'n1', 'Force timeout');
    for (const to of ['n2', 'n3', 'n4']) {
      await press(page, `RequestVote from n1 to ${to}`);
      await shows(page, '#card', /Will you vote for me in term 2\?/);
      await press(page, 'Drop it');
    }
    await seek(page, 2.1);
    await shows(page, '.server.candidate', /n1 term 2.*2 votes/);
    await press(page, 'Undo');
    await until(page, /n1 leads term 2, elected by n1, n4 and n5/);
  },
  async replication(page) {
    await press(page, 'heal');
    await until(page, /n5 commits “color = green”/);
  },
  async etcd(page) {
    await choose(page, 'c2', 'Read at revision 2');
    await shows(page, '#say', /color = blue \(revision 2\)/);
    await choose(page, 'c2', 'Compact the history');
    await choose(page, 'c2', 'Read at revision 2');
    await shows(page, '#say', /that revision is compacted/);
    await choose(page, 'c2', 'Read color');
    await shows(page, '#say', /color = green/);
  },
  async zookeeper(page) {
    await choose(page, 'c2', 'Take the lock');
    await shows(page, '#say', /already exists/);
    await until(page, /session of c1 has expired/);
    await choose(page, 'c2', 'Take the lock');
    await shows(page, '#panel', /lock.*session of c2/);
  },
  async comparison(page) {
    await drag(page, 'n5', 'left');
    await seek(page, 4);
    await choose(page, 'c2', 'Write color = green');
    await until(page, /etcd ✓ committedZooKeeper ✓ committed/, '[data-client="1"]');
    await press(page, 'Back');
    await press(page, 'Default read');
    await shows(page, '[data-client="1"]', /etcd → greenZooKeeper → blue, stale/);
  },
};

catalog.chapters.forEach(({ name, title, steps, answers, right }, place) => {
  onPage(title, async (page) => {
    const defects = [];
    await press(page, `${place + 1} ${title}`);
    for (const [i, step] of steps.entries()) {
      assert.equal(await text(page, '#say'), step.text.replaceAll('*', ''));
      if (step.reveals) await shows(page, '#when', /prediction was right/);
      if (!step.run.switches.includes('half-is-enough')) await shows(page, '#verdict', /^✓/);
      defects.push(...(await inspect(page, `${place + 1}-${name}-${String(i + 1).padStart(2, '0')}`)));
      if (step.asks) await press(page, answers[right]);
      else if (i + 1 < steps.length) await page.keyboard.press(i % 2 ? 'PageDown' : 'ArrowRight');
    }
    await TASKS[name](page);
    assert.deepEqual(defects, []);
  });
});
