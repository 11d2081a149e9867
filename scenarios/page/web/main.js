// The teaching page: shows the first run, starts the engine, and draws each change.

import { openLink, writeAddress } from './address.js';
import { drawCard } from './card.js';
import { drawChallenges } from './challenge.js';
import { drawChapters } from './chapter.js';
import { useCommands } from './commands.js';
import { calm, part } from './dom.js';
import { startEngine } from './engine.js';
import { useHand } from './hand.js';
import { drawPanel } from './panels.js';
import { drawSettings, useSettings } from './settings.js';
import { drawStage } from './stage.js';
import { FIRST_TIME, hooks, seek, view } from './state.js';
import { writeAnswers } from './teacher.js';
import { drawText } from './telling.js';
import { drawTimeline } from './timeline.js';

function draw() {
  drawSettings();
  drawPanel();
  drawStage();
  drawText();
  drawChapters();
  drawTimeline();
  drawCard();
  drawChallenges();
  writeAddress();
}

/** An instant of the first run just before its cut. */
const BEFORE_CUT = 2.149e9;

const linked = location.hash;
hooks.draw = draw;
if (!linked) {
  seek(calm.matches ? FIRST_TIME : BEFORE_CUT);
  setTimeout(() => view.t === BEFORE_CUT && seek(FIRST_TIME), 900);
}
writeAnswers();
try {
  hooks.run = (await startEngine()).run;
  if (linked) openLink(linked);
} catch (error) {
  view.notice =
    'This browser cannot run the servers, so you can only watch this run. That takes WebAssembly. Try another ' +
    `browser, or the text version: schism run raft/kv/update-delete. (${error})`;
  draw();
}
useHand();
useCommands();
useSettings();
addEventListener('resize', draw);
addEventListener('hashchange', () => openLink(location.hash));
addEventListener('error', (event) => {
  view.notice = `That did not work: ${event.error?.message ?? event.message}`;
  draw();
});
part('page').removeAttribute('aria-busy');
