// The stage: the picture of the cluster at one instant.

import { isRecording } from './catalog.js';
import { drawClients, drawStorage, hasStorage } from './clients.js';
import { drawConflict, filmInConflict, orderOfServers } from './conflict.js';
import { button, rem } from './controls.js';
import { make, part, refill } from './dom.js';
import { isOnStep } from './focus.js';
import { LEAN, slideGround } from './ground.js';
import { layOut } from './layout.js';
import { drawRequests } from './requests.js';
import { drawFrames, drawServers } from './servers.js';
import { current, isGuided, sideOfEach, systemName, view } from './state.js';
import { drawVerdicts, lookOf, sidesNow } from './verdicts.js';
import { drawWires } from './wires.js';

/** The least share of the window's height that the stage gets on a phone. */
const PHONE_SHARE = 0.4;

/**
 * The least height of the stage beside a panel, in rem. The panel is no higher than the stage, and its tables are made
 * for this height, which a wide stage has anyway.
 */
const PANEL_HEIGHT = 22.1;

/** Returns the height that the stage should fill: the window, without the room for the headline and the text. */
function roomForStage() {
  // Unlike innerHeight, clientHeight does not change when a phone hides its address bar.
  const { clientHeight } = document.documentElement;
  const isPhone = innerWidth <= 700; // as in style.css
  const isBesidePanel = view.panel !== '' && innerWidth >= 1000; // likewise
  if (isBesidePanel) return PANEL_HEIGHT * rem();
  if (!isPhone) return view.opening ? Math.min(clientHeight - 14 * rem(), 32 * rem()) : 0;
  const spare = view.panel || isRecording ? 0 : clientHeight - (view.opening ? 21 : 25) * rem();
  return Math.ceil(Math.max(PHONE_SHARE * clientHeight, Math.min(spare, 30 * rem())));
}

export function layoutNow() {
  const tables = isOnStep() && view.panel === 'data' && view.chapter?.steps[view.step].panel === 'data';
  return layOut(part('stage').clientWidth, sideOfEach(), view.films.length, {
    tables,
    storage: hasStorage(),
    conflict: Boolean(filmInConflict()),
    order: orderOfServers(),
    room: roomForStage(),
    recording: isRecording ? view.films[0] : null,
  });
}

/** Reports whether any link is cut. */
export function isCut() {
  const { links, homes } = current(view.films[0].network);
  return homes.includes(-1) || links.some((link) => link.trouble === 'cut');
}

/** Makes the servers anew if their number has changed. Otherwise they stay, and slide to their places. */
function furnish() {
  const things = part('things');
  const kind = `${view.films.length}/${view.experiment.servers}`;
  if (things.dataset.kind === kind) return;
  things.dataset.kind = kind;
  things.replaceChildren(
    ...view.films.flatMap((film, row) =>
      film.servers.map((_, i) => button('server', '', 'card', `server ${row} ${i}`)),
    ),
  );
}

export function drawStage() {
  const stage = part('stage');
  stage.hidden = view.panel === 'comparison';
  if (stage.hidden) return;
  const layout = layoutNow();
  const { width, height, edges } = layout;
  const looks = sidesNow().map(lookOf);
  const both = view.films.length > 1;
  stage.classList.toggle('both', both);
  stage.classList.toggle('split', looks.includes('split'));
  stage.classList.toggle('narrow', !layout.wide);
  stage.classList.toggle('tall', !isRecording && !layout.wide && layout.top(0) > 4.5 * rem());
  stage.classList.toggle('compact', layout.compact);
  stage.classList.toggle('wrapped', layout.lines > 1);
  stage.style.height = `${height}px`;
  part('page').style.setProperty('--stage', `${height}px`);
  stage.style.setProperty('--disc', `${layout.disc}px`);
  stage.style.setProperty('--pitch', `${layout.pitch}px`);
  stage.style.setProperty('--head', `${layout.top(0)}px`);
  stage.style.setProperty('--foot', `${height - layout.top(view.films.length)}px`);
  slideGround(layout, looks);
  drawVerdicts(layout);
  drawConflict(layout);
  drawClients(layout);
  drawStorage(layout);
  furnish();
  view.films.forEach((film, row) => drawServers(layout, film, row));
  drawFrames(layout);
  drawRequests(layout);
  drawWires(layout);
  const names = view.films.map((film, row) => {
    const label = make('div', { class: `row ${looks[0]}` }, systemName(film));
    label.style.top = `${layout.top(row)}px`;
    return label;
  });
  refill(part('rows'), ...(both ? names : []));
  const heal = part('heal');
  heal.textContent = isCut() ? 'heal' : 'cut';
  heal.hidden = view.experiment.servers < 2 || (!isCut() && Boolean(view.experiment.challenge));
  heal.style.left = `${looks.length > 1 ? edges[looks.length - 1] - height * LEAN : width - 2.4 * rem()}px`;
  part('hint').hidden =
    view.moved || isGuided() || both || view.messages || looks.length !== 2 || looks.includes('split');
  Object.assign(part('hint').style, { left: `${edges[1]}px`, top: `${layout.top(0)}px` });
}
