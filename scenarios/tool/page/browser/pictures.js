// Makes the pictures of the README and the docs, from the page as it is.

import { mkdirSync } from 'node:fs';
import { open, stop } from './browser.js';
import { removeReports, report } from './report.js';
import { freePlay, seek, visit } from './reader.js';
import { FONTS, SIZES, useFonts } from './screens.js';

const FOLDER = new URL('../../../../docs/pictures/', import.meta.url).pathname;

/** The pictures: the size and colours of the window, and what a reader has done. One of a report has its run as of. */
const PICTURES = {
  'first-screen': SIZES.projector,
  'split-brain': { ...SIZES.projector, act: (page) => visit(page, '#v=2&chapter=split-brain&step=3') },
  partition: { ...SIZES.projector, act: freePlay },
  election: { ...SIZES.projector, dark: true, act: (page) => visit(page, '#v=2&chapter=election&step=8') },
  'raft-and-zab': { ...SIZES.projector, act: (page) => visit(page, '#v=2&chapter=comparison&step=6') },
  film: {
    width: 1280,
    height: 800,
    of: [
      'zookeeper/defaults',
      '--set=members=n1,n2,n3,n4:observer,n5:observer',
      '--faults=2s split n2 n3 | rest for 20s',
      '--format=stage',
    ],
    act: (page) => seek(page, 18).then(() => page.locator('#scrubber').blur()),
  },
  report: { width: 1280, height: 720, of: ['raft/kv/canary', '--seed', '1'] },
};

mkdirSync(FOLDER, { recursive: true });
for (const [name, { act, of, ...window }] of Object.entries(PICTURES)) {
  const page = await (of ? report(of, window) : open(window));
  await page.evaluate(useFonts, FONTS.wide);
  await act?.(page);
  await page.evaluate(() => dispatchEvent(new Event('resize'))); // the wires follow the texts of the clients
  await page.mouse.move(0, 0);
  await page.screenshot({ path: `${FOLDER}${name}.png` });
  console.log(`docs/pictures/${name}.png`);
}
await stop();
removeReports();
