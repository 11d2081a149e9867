// Free play: each control of the page, as a reader would try it.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { open, pageFile, stop } from './browser.js';
import {
  FIRST_STEP,
  choose,
  drag,
  nodeOf,
  onPage,
  openCard,
  press,
  seek,
  setQuorum,
  shows,
  text,
  trouble,
  until,
  visit,
} from './reader.js';
import { SIZES, inspect } from './screens.js';

after(stop);

const sidesAre = async (page, ...sides) => assert.equal(await text(page, '.verdict b'), sides.join(' | '));

onPage('free play begins with the update and the delete', async (page) => {
  await sidesAre(page, '2 of 5: frozen', '3 of 5: can commit');
  await shows(
    page,
    '.client',
    /color = green… waitsuncommitted, on n1 and n5.*delete color✓ committedon n2, n3 and n4/,
  );
  assert.ok(await page.locator('#hint').isVisible());
  assert.deepEqual(await inspect(page, '0-first-screen', { everywhere: true }), []);
});

onPage('servers move across the cut, also into three parts', async (page) => {
  await drag(page, 'n2', 'left');
  await sidesAre(page, '3 of 5: can commit', '2 of 5: frozen');
  await page.getByLabel('Number of parts').selectOption('3');
  await sidesAre(page, '2 of 5: frozen', '2 of 5: frozen', '1 of 5: frozen');
});

onPage('one to nine servers', async (page) => {
  for (const [count, ...sides] of [
    [1, '1 of 1: can commit'],
    [2, '1 of 2: frozen', '1 of 2: frozen'],
    [4, '2 of 4: frozen', '2 of 4: frozen'],
    [7, '3 of 7: frozen', '4 of 7: can commit'],
    [9, '4 of 9: frozen', '5 of 9: can commit'],
  ]) {
    await page.getByLabel('Number of servers').selectOption(String(count));
    await sidesAre(page, ...sides);
  }
  await page.locator('#both').check();
  assert.equal(await page.locator('.server').count(), 18);
  await shows(page, '#ribbon', /n9 leads term 1.*n9 leads epoch 1/);
  assert.deepEqual(await inspect(page, 'nine-servers'), []);
});

for (const [label, sentence] of Object.entries({
  'never arrive': /n4 does not hear n2 and n3/,
  'get lost half of the time': /to n4 are lost half/,
  'take 400 ms': /to n4 take 400 ms/,
  'arrive twice': /to n4 arrive twice/,
  'overtake each other': /to n4 may overtake/,
})) {
  onPage(`messages ${label}`, async (page) => {
    await trouble(page, 'n4', label);
    await shows(page, '#say', sentence);
    assert.equal(await page.locator('.trouble').count(), 2);
    await trouble(page, 'n4', 'arrive normally');
    assert.equal(await page.locator('.trouble').count(), 0);
  });
}

onPage('a server crashes, restarts, pauses and has a wrong clock', async (page) => {
  for (const action of ['Crash', 'Restart', 'Pause', 'Resume']) {
    await choose(page, 'n3', action);
    await shows(page, '#say', new RegExp(`n3 ${action}`, 'i'));
  }
  await choose(page, 'n3', 'Set');
  await shows(page, '#say', /clock of n3 runs at 200%/);
});

onPage('the card of a server has its role, term, vote, timer and log', async (page) => {
  await openCard(page, 'n1');
  await shows(page, '#card', /follower.*term 1, voted for n5.*Commit index 2.*timeout in \d+ ms.*greent1, pending/);
  assert.deepEqual(await inspect(page, 'card'), []);
  await until(page, /n1 removes “color = green”/);
  assert.doesNotMatch(await text(page, '#card'), /green/);
});

onPage('time moves by events, milliseconds and kinds of events', async (page) => {
  await page.keyboard.press('>');
  await shows(page, '#when', /Now 3\.301 s/);
  await seek(page, 0);
  for (const [key, sentence] of Object.entries({
    l: /leads term 1/,
    '.': /asks to write/,
    s: /commits/,
    d: /removes/,
    ',': /heals/,
  })) {
    await page.keyboard.press(key);
    await shows(page, '#say[aria-live=polite]', sentence);
  }
});

test('the player runs, and a step glides to its instant', async () => {
  const page = await open({ motion: true });
  await press(page, 'Free play');
  await seek(page, 1.1);
  await page.keyboard.press(' ');
  await page.waitForFunction(() => document.getElementById('scrubber').value > 1.2);
  await visit(page, '#v=2&chapter=election&step=2');
  await press(page, 'Next');
  await page.waitForSelector('.server.candidate');
  await shows(page, '#say', /The first to time out/);
  assert.deepEqual(page.errors, []);
  await page.context().close();
});

onPage('an action in the past, and a new seed, can be undone', async (page) => {
  const ribbon = () => page.locator('#ribbon').innerHTML();
  const before = await ribbon();
  await page.getByText('Rules of the servers').click();
  const seed = page.locator('#seed');
  for (const action of [() => press(page, 'heal'), () => seed.fill('7').then(() => seed.press('Enter'))]) {
    await action();
    assert.notEqual(await ribbon(), before);
    await press(page, 'Undo');
    assert.equal(await ribbon(), before);
  }
});

onPage('a stale serializable read is explained', async (page) => {
  await choose(page, 'c1', 'Serializable read');
  await until(page, /color = blue \(revision 2\)\. That is stale: “delete color” was committed/);
  await shows(page, '#verdict', /^✓.*stale read is allowed/);
});

onPage('ZooKeeper: two events of one instant, an unknown outcome, and a sync', async (page) => {
  await page.locator('#zab').check();
  await seek(page, 2.3);
  await until(page, /n5 has not heard from a majority/);
  await seek(page, 5);
  await shows(page, '[data-client="0"]', /\? unknown/);
  await choose(page, 'c2', 'Sync and read color');
  await until(page, /color does not exist/);
});

onPage('an error of ZooKeeper is not shown as a commit', async (page) => {
  await visit(page, '#v=1&protocol=zab&servers=5&at=4&seconds=8&work=1s+put+color+red');
  await shows(page, '.client', /✕ refusedconnected to n5/);
  await seek(page, 1.1); // only a recent result has its reason
  await shows(page, '.client', /✕ refusedthe znode does not exist/);
});

for (const protocol of ['raft', 'zab']) {
  onPage(`${protocol} without the quorum rule commits on both sides, and a check fails`, async (page) => {
    await page.locator(`#${protocol}`).check();
    await page.getByText('Rules of the servers').click();
    await page.getByLabel(/^ ?No quorum rule/).check();
    await seek(page, 4);
    await shows(page, '.client', /green✓ committed.*delete color✓ committed/);
    await choose(page, 'c1', protocol === 'zab' ? 'Sync and read color' : 'Read color');
    await until(page, /✕ Linearizability/, '#verdict');
    await page.getByText('What is checked').click();
    await press(page, 'Show me');
    await shows(page, '#say', /Linearizability is violated/);
  });
}

onPage('with four to elect and two to commit, the 2|3 split has the opposite outcome', async (page) => {
  await seek(page, 4);
  assert.equal(await text(page, '.verdict b'), '2 of 5: frozen | 3 of 5: can commit');
  await setQuorum(page, 'Votes to elect', '4');
  await setQuorum(page, 'Copies to commit', '2');
  await seek(page, 4);
  assert.equal(await text(page, '.verdict b'), '2 of 5: can commit | 3 of 5: frozen');
  await shows(page, '.verdict', /4 to elect, 2 to commit/);
  await shows(page, '[data-client="0"]', /green✓ committed/);
  assert.doesNotMatch(await text(page, '#verdict'), /✕/);

  await setQuorum(page, 'Votes to elect', 'a majority');
  await seek(page, 4);
  await shows(page, '#verdict', /✕/);
});

const played = (protocol, at, schedule, work) =>
  `#v=2&seed=1&seconds=8&servers=5&${new URLSearchParams({ protocol, at, schedule, work })}&work=`;
const CREATE = 'at 1s create color blue';

for (const [name, link, selector, pattern] of [
  [
    'the others can replace a mute leader',
    played('raft', 2.05, '2s cut n5 -> {n1 n2 n3 n4}', CREATE),
    '.verdict b',
    /^4 of 5: no leader yet$/,
  ],
  [
    'a restarted server does not look as if its record were deleted',
    played('raft', 4, '2s split {n1 c1} | {n2 n3 n4 n5 c2}\n3s crash n1\n3100ms restart n1', CREATE),
    '.server',
    /^n1 term 1 not applied yet/,
  ],
  [
    'with both protocols, a commit from before the partition is marked as old',
    played('both', 1.5, '1.4s split {n5 c1} | {n1 n2 n3 n4 c2}', CREATE),
    '[data-client="0"] .old',
    /^etcd ✓ committed \| ZooKeeper ✓ committed$/,
  ],
  [
    'a frozen side says in words that a commit is from before the partition',
    played('both', 3, '1.4s split {n5 c1} | {n1 n2 n3 n4 c2}', CREATE),
    '[data-client="0"]',
    /^c1earlier: write color = blueetcd ✓ committed/,
  ],
  [
    'etcd confirms the delete of a missing key',
    played('raft', 2.2, '', 'at 2s delete color'),
    '#say',
    /confirms c1's request to delete color.*no key to delete/,
  ],
  [
    'a leader that has stepped down is a follower',
    `${played('raft', 3.35, '2.2s split {n1 n5 c1} | {n2 n3 n4 c2}', CREATE)}&messages=on`,
    '.server',
    /n5 term 1 color = blue follower/,
  ],
]) {
  onPage(name, async (page) => {
    await visit(page, link);
    await shows(page, selector, pattern);
  });
}

onPage('the first step begins the story, with a reply on its wire', async (page) => {
  await visit(page, FIRST_STEP);
  await shows(page, '#say', /^Five servers keep copies of one record/);
  assert.equal(await page.locator('#requests .reply').count(), 1);
  await visit(page, '#v=2&chapter=split-brain&step=6');
  assert.equal(await page.locator('#requests .request').count(), 1);
});

onPage('the lock, the storage and the lease have a picture', async (page) => {
  await visit(page, '#v=2&chapter=zookeeper&step=8');
  await shows(page, '.client', /refusedtoken 1:4 is outdatedbelieves it holds.*token 1:6holds the lock/);
  await shows(page, '#storage', /outside the cluster.*token 1:6/);
  const storage = await page.locator('#storage').boundingBox();
  const side = await page.locator('.verdict').last().boundingBox();
  assert.ok(side.x + side.width <= storage.x + 1, 'the storage stands beside the last side');
  await visit(page, '#v=2&chapter=etcd&step=8');
  await shows(page, '.holding', /lease: 1\.\d s/);
});

onPage('a conflict is named above its index, and no full cell says "empty"', async (page) => {
  await visit(page, '#v=2&chapter=split-brain&step=5');
  assert.equal(await text(page, '#panel th'), 'index | 1 | 2 | 3: conflict | 4');
  await shows(page, '.entry.conflict', /^green \| elected \| elected \| elected \| green$/);
});

onPage('a slow link is marked at the server that lags, and only the replies to c2 are drawn', async (page) => {
  await visit(page, '#v=2&chapter=comparison&step=2');
  assert.equal(await text(page, '#wires text'), 'slow to n2 | slow to n2');
  const label = await page.locator('#wires text').first().boundingBox();
  const server = await nodeOf(page, 'n2').boundingBox();
  assert.ok(label.x < server.x + server.width / 2 && server.x + server.width / 2 < label.x + label.width);
  const tips = await page.locator('#requests .tip').all();
  assert.equal(tips.length, 2);
  const [first, second] = await Promise.all(tips.map((tip) => tip.boundingBox()));
  assert.ok(Math.abs(first.x - second.x) > first.width, 'each reply has its own end');
});

onPage('the arrow keys move a client across the cut and back', async (page) => {
  await page.locator('[data-client="0"] button').focus();
  await page.keyboard.press('ArrowRight');
  await shows(page, '.client.live button', /^c1 \| c2$/);
  await page.keyboard.press('ArrowLeft');
  await shows(page, '.client.live button', /^c2$/);
});

onPage('a client that reaches both sides commits on the live one', async (page) => {
  await visit(page, played('raft', 4.3, '2s split n1 n2 | n3 n4 n5', `${CREATE}\nat 4s put color green`));
  await shows(page, '.client.live', /green✓ committed/);
});

onPage("the faults of a link are drawn, also those that the page's menus lack", async (page) => {
  const schedule = '2s links n5 -> n1 latency 400ms for 1s\n4s links all loss 100%';
  await visit(page, played('raft', 2.5, schedule, CREATE));
  await shows(page, '#wires', /^slow to n1$/);
  await seek(page, 3.5);
  await shows(page, '#wires', /^$/);
  await seek(page, 4.1);
  assert.doesNotMatch(await text(page, '#sides'), /can commit/);
});

onPage('a client can be dragged away from all servers', async (page) => {
  await press(page, 'Two clients hold the lock');
  await drag(page, 'c1', 'left');
  await shows(page, '#say', /c1 is cut off from all servers/);
  assert.match(await page.locator('[data-client="0"]').innerText(), /cut off from all servers.*holds the lock/s);
  assert.deepEqual(await inspect(page, 'cut-off'), []);
  await choose(page, 'c1', 'Write to the storage');
  await until(page, /cut off from all servers.*token 1:4/, '[data-client="0"]');
  assert.deepEqual(await inspect(page, 'cut-off-storage'), []);
});

for (const protocol of ['raft', 'both']) {
  onPage(`${protocol}: a client that is cut off after a write is marked`, async (page) => {
    await visit(page, played(protocol, 2.1, '2s split {c1} | {n1 n2 n3 n4 n5 c2}', CREATE));
    assert.match(await page.locator('[data-client="0"]').innerText(), /cut off from all servers/);
  });
}

// A phone's browser zooms out to a wider page, and the buttons at its foot then leave the screen.
onPage('a drag to the edge does not widen the page', async (page) => {
  await page.setViewportSize(SIZES.phone);
  for (const name of ['n1', 'c1']) {
    await visit(page, '');
    await nodeOf(page, name).hover();
    await page.mouse.down();
    await page.mouse.move(SIZES.phone.width - 1, 200, { steps: 2 });
    const width = await page.evaluate(() => document.documentElement.scrollWidth);
    await page.mouse.up();
    assert.equal(width, SIZES.phone.width, name);
  }
  await page.setViewportSize(SIZES.projector);
});

onPage('a highlighted entry has a solid frame only if it is committed, as the legend says', async (page) => {
  await visit(page, '#v=2&chapter=replication&step=2');
  const frames = await page
    .locator('.entry.marked')
    .evaluateAll((cells) => cells.map((cell) => getComputedStyle(cell).outlineStyle));
  assert.deepEqual(frames, ['dashed', 'dashed', 'solid']);
});

onPage('the menus of a server read as commands', async (page) => {
  await openCard(page, 'n3');
  await shows(page, '.menus', /^Make messages .* \| Make its clock /);
});

onPage('the writes that follow a fault are announced, and can be turned off', async (page) => {
  for (const on of [false, true]) {
    await page.getByLabel(/After a fault, idle clients write/).setChecked(on);
    await seek(page, 1.8);
    await choose(page, 'n3', 'Crash');
    await seek(page, 5);
    assert.equal(/write color = red/.test(await text(page, '[data-client="1"]')), on);
    await press(page, 'Undo');
  }
});

onPage('an automatic write gives way to the reader, who gets a stale read of ZooKeeper', async (page) => {
  await page.locator('#both').check();
  await seek(page, 1.8);
  for (const server of ['n1', 'n3']) await drag(page, server, 'left');
  await until(page, /etcd ✓ committedZooKeeper ✓ committed/, '[data-client="1"]');
  await choose(page, 'c1', 'Read color');
  await until(page, /ZooKeeper → blue, stale/, '[data-client="0"]');
});

onPage('a client asks the chosen server, and gets no automatic write meanwhile', async (page) => {
  await page.locator('#zab').check();
  await seek(page, 2);
  await choose(page, 'c1', 'n4');
  await shows(page, '#say', /c1 now asks n4 first/);
  await shows(page, '[data-client="0"]', /connected to n4/);
  await drag(page, 'n4', 'left');
  await until(page, /✓ committed/, '[data-client="1"]');
  await shows(page, '[data-client="0"]', /write color = blue/);
  await choose(page, 'c1', 'Read color');
  await shows(page, '#say', /n4 answers c1: color = blue.*That is stale/);
});

onPage('the stage and the card name the chosen server, until the client leaves it', async (page) => {
  await page.locator('#both').check();
  await seek(page, 1.8);
  await choose(page, 'c1', 'n4');
  await shows(page, '[data-client="0"]', /blueetcd.*ZooKeeper [^|]*(?<!etcd )asks n4 first/);
  await openCard(page, 'c1');
  assert.equal(await text(page, '#card [aria-current=true]'), 'n4');
  await page.keyboard.press('Escape');
  await choose(page, 'n4', 'Crash');
  await until(page, /c1 has left n4, and is now connected to n/);
  await shows(page, '[data-client="0"]', /etcd asks n4 first/);
});

onPage('no automatic write hides the write that has survived a partition', async (page) => {
  await seek(page, 4.5);
  await choose(page, 'c2', 'Write color = red');
  await seek(page, 5);
  await drag(page, 'n3', 'left');
  await seek(page, 6.5);
  await press(page, 'heal');
  await seek(page, 9);
  assert.equal((await text(page, '.server')).match(/color = red/g)?.length, 5);
  await choose(page, 'n3', 'Crash');
  await until(page, /c1 asks to write/);
});

onPage('with both protocols, a side and a halt name the one that they concern', async (page) => {
  await page.locator('#both').check();
  await setQuorum(page, 'Votes to elect', '4');
  await setQuorum(page, 'Copies to commit', '2');
  await seek(page, 4);
  await sidesAre(page, '2 of 5: can commit only in Raft', '3 of 5: can commit only in ZAB');
  assert.equal(await page.locator('.area:not(.open)').count(), 0);
  assert.deepEqual(await inspect(page, 'both-quorums'), []);

  await page.getByText('Rules of the servers').click();
  await page.getByLabel('No quorum rule').check();
  await page.getByText('Rules of the servers').click();
  await seek(page, 6.5);
  await until(page, /Raft: n1 halts/);
  await page.evaluate(() => scrollTo(0, 0));
  assert.deepEqual(await inspect(page, 'both-conflict', { everywhere: true }), []);
});

onPage('the page needs no network', async (page) => {
  const asked = [];
  page.on('request', (request) => asked.push(request.url()));
  await page.reload();
  await page.waitForSelector('#page:not([aria-busy])');
  assert.deepEqual(
    asked.filter((url) => !url.startsWith('blob:')),
    [pageFile],
  );
});

test('the page has at most 2.3 MB when compressed', (t) => {
  const { length } = gzipSync(readFileSync(new URL(pageFile)));
  t.diagnostic(`${length} bytes`);
  assert.ok(length <= 2.3e6);
});
