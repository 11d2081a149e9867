// The headline, whose numbers are menus, and the other settings of the experiment and the view.

import { catalog, isRecording } from './catalog.js';
import { challengeNamed } from './challenge.js';
import { field } from './controls.js';
import { make, part, refill } from './dom.js';
import { firstExperiment, halves, thirds } from './experiment.js';
import { isOnStep } from './focus.js';
import { regroupTo } from './hand.js';
import { goTo, halt, player } from './player.js';
import { FIRST_TIME, LAYERS, isExercise, isGuided, isUntouched, sideOfEach, view } from './state.js';
import { branch, changed, panelWith } from './state.js';
import { isTaught } from './terms.js';
import { COUNT, SECOND, range } from './words.js';

/**
 * Shows a number from 1 to last in a menu of the headline.
 * @param {string} id
 * @param {number} number
 * @param {number} last
 */
function drawNumber(id, number, last) {
  refill(part(id), ...range(last).map((i) => make('option', { value: i + 1 }, COUNT[i + 1])));
  field(id).value = String(number);
  refill(part(`${id}-word`), COUNT[number]);
}

/** The menus for the sizes of Raft's quorums. A choice is a switch such as "election-quorum=4". */
const QUORUMS = ['election-quorum', 'commit-quorum'];

/** This switch replaces both quorums, so it excludes their sizes. */
const HALF = 'half-is-enough';

/** @param {string} name */
const settingOf = (name) => name.split('=')[0];

function drawQuorums() {
  const { servers, protocol, switches } = view.experiment;
  part('quorum-sizes').hidden = protocol === 'zab';
  for (const id of QUORUMS) {
    const sizes = range(servers).map((i) => make('option', { value: `${id}=${i + 1}` }, String(i + 1)));
    refill(part(id), make('option', { value: `${id}=majority` }, 'a majority'), ...sizes);
    field(id).value = switches.find((name) => settingOf(name) === id) ?? `${id}=majority`;
  }
}

/**
 * Runs the experiment again with other switches.
 * @param {string[]} removed the settings to turn off
 * @param {string[]} added
 */
function changeRules(removed, added) {
  const others = view.experiment.switches.filter((name) => !removed.includes(settingOf(name)));
  branch({ ...view.experiment, switches: [...others, ...added] }, view.t);
}

/** Starts free play with another number of servers, and with the same rules. @param {number} servers */
function resize(servers) {
  const { challenge, switches } = view.experiment;
  const fitting = switches.filter((name) => !(Number(name.split('=')[1]) > servers));
  branch(firstExperiment({ ...view.experiment, switches: fitting }, servers), FIRST_TIME);
  view.notice = [
    challenge ? 'This is free play, with the rules of the challenge. “Undo” returns to the challenge.' : '',
    fitting.length < switches.length ? 'A quorum was larger than the cluster, and is a majority again.' : '',
  ]
    .join(' ')
    .trim();
}

/** Hides the controls that the reader does not need yet. */
function revealControls() {
  const isFreePlay = !isGuided() && !view.opening;
  for (const id of ['protocol', 'start', 'probing']) part(id).hidden = !isFreePlay;
  part('leave').hidden = isFreePlay;
  // Time gets its controls once the reader interferes, or with the step on split-brain, which points at the timeline.
  const isStill = view.opening ? isUntouched() : isOnStep() && !isTaught('split-brain');
  part('page').classList.toggle('exercise', isExercise());
  part('page').classList.toggle('still', isStill && !player.playing);
  for (const [id, term] of Object.entries({ messages: 'heartbeats', logs: 'log', data: 'revision' })) {
    part(id).parentElement?.toggleAttribute('hidden', !isTaught(term));
  }
}

export function drawSettings() {
  field('messages').checked = view.messages;
  for (const panel of LAYERS) field(panel).checked = view.panel === panel;
  if (isRecording) return;

  const { servers, protocol, seed, switches } = view.experiment;
  const parts = Math.max(...sideOfEach()) + 1;
  const challenge = challengeNamed();
  drawNumber('servers', servers, 9);
  drawNumber('parts', parts, Math.max(3, parts));
  refill(part('verb'), parts > 1 && !challenge ? 'Cut' : 'Now');
  refill(part('noun'), servers > 1 ? 'servers' : 'server');
  refill(part('unit'), parts === 1 ? ' part' : challenge ? ' parts' : '');
  const question = parts === 1 ? '' : `Which ${parts > 2 ? 'part' : 'half'} may go on?`;
  refill(
    part('which'),
    view.chapter?.title ?? (challenge ? `${catalog.challenges.indexOf(challenge) + 1}. ${challenge.title}` : question),
  );
  document.body.dataset.mode = view.opening ? 'opening' : view.chapter ? 'chapter' : challenge ? 'challenge' : 'free';
  revealControls();
  field(protocol).checked = true;
  field('probes').checked = view.probes;
  if (document.activeElement !== field('seed')) field('seed').value = seed;
  const items = catalog.switches
    .filter((s) => s.zab || protocol !== 'zab')
    .map((s) => {
      const box = make('input', {
        type: 'checkbox',
        value: s.name,
        checked: switches.includes(s.name),
        'data-key': s.name,
      });
      return make('li', {}, make('label', {}, box, ` ${s.text}${s.breaks ? ' (breaks a guarantee)' : ''}`));
    });
  refill(part('switches'), ...items);
  drawQuorums();
}

/** @param {string} id @param {(input: HTMLInputElement) => void} apply */
function onChoice(id, apply) {
  part(id).addEventListener('change', (event) => {
    halt();
    apply(/** @type {HTMLInputElement} */ (event.target));
    changed();
  });
}

export function useSettings() {
  onChoice('servers', ({ value }) => resize(Number(value)));
  onChoice('parts', ({ value }) => {
    const { servers } = view.experiment;
    regroupTo({ 2: halves(servers), 3: thirds(servers) }[value] ?? Array(servers).fill(0));
  });
  onChoice('protocol', ({ id }) => branch({ ...view.experiment, protocol: id }, view.t));
  onChoice(
    'seed',
    (input) => input.reportValidity() && branch({ ...view.experiment, seed: String(Number(input.value)) }, view.t),
  );
  onChoice('switches', ({ value, checked }) =>
    changeRules(value === HALF ? [value, ...QUORUMS] : [value], checked ? [value] : []),
  );
  for (const id of QUORUMS) {
    onChoice(id, ({ value }) => changeRules([id, HALF], value === `${id}=majority` ? [] : [value]));
  }
  onChoice('probes', ({ checked }) => (view.probes = checked));
  onChoice('messages', ({ checked }) => (view.messages = checked));
  for (const panel of LAYERS) onChoice(panel, ({ checked }) => (view.panel = panelWith(checked ? panel : '')));
  // After a click, the arrow keys would move time by a millisecond instead of turning the step.
  part('scrubber').addEventListener('click', () => part('scrubber').blur());
  part('panel').addEventListener('change', () => {
    view.majority = Number(field('majority').value);
    changed();
  });
  part('scrubber').addEventListener('input', () => goTo(Number(field('scrubber').value) * SECOND));
}
