// The teaching page: shows the opening, starts the engine, and draws each change. With a recording, it only plays that.

import { followAddress, openPlace, writeAddress } from './address.js';
import { drawCard } from './card.js';
import { catalog, isRecording } from './catalog.js';
import { drawChallenges } from './challenge.js';
import { drawChapters } from './chapter.js';
import { useCommands } from './commands.js';
import { part } from './dom.js';
import { startEngine } from './engine.js';
import { findFocus } from './focus.js';
import { useHand } from './hand.js';
import { drawPanel } from './panels.js';
import { writeResult } from './result.js';
import { drawSettings, useSettings } from './settings.js';
import { CLEARED } from './solved.js';
import { drawStage } from './stage.js';
import { hooks, openFirstScreen, view } from './state.js';
import { writeSheet } from './teacher.js';
import { drawText } from './telling.js';
import { drawTimeline } from './timeline.js';

function draw() {
  findFocus();
  drawSettings();
  drawPanel();
  drawStage();
  drawText();
  if (!isRecording) drawChapters();
  drawTimeline();
  drawCard();
  if (isRecording) return;
  drawChallenges();
  writeAddress();
}

/** Starts the engine, and lets the reader and the address choose its experiments. */
async function goLive() {
  const linked = location.hash;
  if (!linked) draw();
  writeSheet();
  try {
    hooks.run = (await startEngine()).run;
    if (linked) followAddress();
  } catch (error) {
    view.notice =
      'This browser cannot run the servers, so you can only see this picture. That takes WebAssembly. Try another ' +
      `browser, or the text version: schism run raft/kv/update-delete. (${error})`;
    draw();
  }
  useHand();
  addEventListener('hashchange', followAddress);
  addEventListener('storage', ({ key }) => (key === CLEARED ? openPlace(openFirstScreen) : draw()));
}

hooks.draw = draw;
if (catalog.recorded) {
  writeResult(catalog.recorded);
  draw();
} else {
  await goLive();
}
useCommands();
useSettings();
addEventListener('resize', draw);
addEventListener('error', (event) => {
  view.notice = `That did not work: ${event.error?.message ?? event.message}`;
  draw();
});
part('page').removeAttribute('aria-busy');
