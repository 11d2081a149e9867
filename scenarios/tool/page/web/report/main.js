// The report: shows the recorded run at once, and starts the engine afterwards, if there is one.

import { part } from '../dom.js';
import { startEngine } from '../engine.js';
import { drawDiagram } from './diagram.js';
import { drawEvent } from './event.js';
import { useEngine } from './faults.js';
import { drawAppendix, drawHeading } from './heading.js';
import { drawOverview } from './overview.js';
import { FORMAT } from './recording.js';
import { drawMatches } from './search.js';
import { drawServers } from './servers.js';
import { drawSteering, followAddress, useSteering } from './steer.js';
import { drawPassing, drawStory } from './story.js';
import { look, view, watch } from './view.js';

/** Draws the parts that depend on the changed values. @param {Partial<import('./view.js').View>} changed */
function drawChanges(changed) {
  if (changed.run) {
    for (const draw of [drawHeading, drawOverview, drawAppendix, drawMatches]) draw();
    drawPassing();
  }
  if (changed.filter) drawSteering();
  if ('event' in changed) for (const draw of [drawServers, drawEvent, drawStory]) draw();
  drawDiagram();
}

async function start() {
  const recording = JSON.parse(part('data').textContent);
  if (recording.format !== FORMAT)
    throw new Error(`the recording has the format ${recording.format}, and this page reads ${FORMAT}`);
  watch(drawChanges);
  look(recording);
  followAddress();
  useSteering();
  part('search').addEventListener('input', drawMatches);
  part('wholeLogs').addEventListener('change', drawServers);
  part('everyOperation').addEventListener('change', drawStory);
  addEventListener('resize', drawDiagram);
  if (part('program').textContent) useEngine(recording, (await startEngine()).open);
}

await start().catch((error) => {
  part('notice').hidden = false;
  part('notice').textContent = view.run
    ? `The case cannot be run again here: ${error.message}.`
    : `This report cannot be shown: ${error.message}. Write it again with schism show.`;
});
part('page').removeAttribute('aria-busy');
