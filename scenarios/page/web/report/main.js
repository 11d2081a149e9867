// The report: shows the recorded run at once, and starts the engine afterwards, if there is one.

import { startEngine } from '../engine.js';
import { part } from '../dom.js';
import { look, view, watch } from './view.js';
import { drawDiagram } from './diagram.js';
import { drawServers } from './servers.js';
import { drawEvent, useEventLinks } from './event.js';
import { drawHeading, drawStory } from './story.js';
import { offerFaults, useEngine } from './faults.js';
import { drawSteering, useSteering } from './steer.js';

/** The form of recordings that this page reads, see recording.go. */
const FORMAT = 1;

let waiting = false;
let told = {};

/** Draws what has changed before the next frame, however often the view changes until then. */
function drawSoon() {
  if (waiting) return;
  waiting = true;
  requestAnimationFrame(() => {
    waiting = false;
    const { run, event } = view;
    drawDiagram();
    drawSteering();
    if (run !== told.run) drawHeading();
    if (run !== told.run || event !== told.event) for (const tell of [drawServers, drawEvent, drawStory]) tell();
    told = { run, event };
  });
}

async function start() {
  const recording = JSON.parse(part('data').textContent);
  if (recording.format !== FORMAT)
    throw new Error(`the recording has the format ${recording.format}, and this page reads ${FORMAT}`);
  watch(drawSoon);
  look(recording);
  offerFaults(recording);
  useSteering();
  useEventLinks();
  new ResizeObserver(drawSoon).observe(part('diagram').parentElement);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', drawSoon);
  if (part('program').textContent) useEngine((await startEngine()).open);
}

await start().catch((error) => {
  part('notice').hidden = false;
  part('notice').textContent = view.run
    ? `The case cannot be run again here: ${error.message}.`
    : `This report cannot be shown: ${error.message}. Write it again with schism show.`;
});
part('page').removeAttribute('aria-busy');
