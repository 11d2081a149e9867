// The cards of servers, messages and steps.

/** @import {Film} from './film.js' */
import { isRecording } from './catalog.js';
import { button, menu, prose } from './controls.js';
import { make } from './dom.js';
import { isDown } from './film.js';
import { linkMenu } from './links.js';
import { roleOf, timeLeft } from './servers.js';
import { current, view } from './state.js';
import { isTaught, plain } from './terms.js';
import { serverName } from './words.js';

/** @param {Film} film @param {number} i */
export function serverCard(film, i) {
  const server = current(film.servers[i]);
  const name = serverName(i);
  const facts = [
    `${film.name}, ${film.reign} ${server.reign}${server.vote < 0 ? '' : `, voted for ${serverName(server.vote)}`}.`,
    server.seat ? `In the member list: ${server.seat}.` : '',
    `Reaches ${current(film.network).reach[i]} of ${film.servers.length} servers.`,
    `Commit index ${server.commit}.`,
    timeLeft(film, i) ? `Election timeout in ${Math.ceil(timeLeft(film, i) / 1e6)} ms.` : '',
    server.driftPPM ? `Clock at ${100 + server.driftPPM / 1e4}% speed.` : '',
  ];
  const log = server.log
    .map((id) => film.entries[id])
    .slice(-4)
    .map(({ index, text, stamp }) =>
      make(
        'li',
        {},
        `${index}. ${plain(text)}`,
        make('small', {}, plain(`${stamp}, ${index <= server.commit ? 'committed' : 'pending'}`)),
      ),
    );
  return [
    make('h2', {}, `${name}: ${roleOf(film, i)}`),
    make('p', {}, plain(facts.join(' '))),
    make('ul', { 'aria-label': 'The end of its log' }, ...log),
    ...(isRecording ? [] : serverFaults(film, i)),
  ];
}

/** Returns the controls with which the reader disturbs a server. @param {Film} film @param {number} i */
function serverFaults(film, i) {
  const server = current(film.servers[i]);
  const name = serverName(i);
  const clocks = [
    [`drift ${name} 1000000ppm`, 'run twice as fast'],
    [`drift ${name} -500000ppm`, 'run half as fast'],
    [`undrift ${name}`, 'run normally'],
  ];
  const actions = isDown(server) ? ['Restart'] : ['Crash', server.paused ? 'Resume' : 'Pause'];
  const timed = film.name === 'Raft' && !isDown(server) && !server.paused && server.role !== 'leader';
  return [
    make(
      'p',
      { class: 'buttons' },
      ...actions.map((action) => button('plain', action, 'fault', `${action.toLowerCase()} ${name}`)),
      timed && isTaught('election timeout') ? button('plain', 'Force timeout', 'timeout', name) : '',
    ),
    linkMenu(i),
    make(
      'p',
      { class: 'menus' },
      'Make its clock ',
      menu('clock', 'Its clock', clocks),
      ' ',
      button('plain', 'Set', 'clock'),
    ),
  ];
}

/** Returns the remarks on the current step of a chapter. */
export const stepCard = () => [
  make('h2', {}, 'Details'),
  make('p', { class: 'remarks' }, ...prose(view.chapter?.steps[view.step].details ?? '')),
];

/** @param {Film} film @param {number} index */
export function messageCard(film, index) {
  const { kind, from, to, text, lost } = film.messages[index];
  const canDrop = !lost && !isRecording;
  return [
    make('h2', {}, kind),
    make('p', {}, `From ${serverName(from)} to ${serverName(to)}: “${plain(text)}”`),
    lost ? make('p', {}, 'This message will not arrive.') : '',
    canDrop ? button('plain', 'Drop it', 'drop') : '',
    canDrop && film.name === 'ZAB'
      ? make('p', {}, 'ZAB runs over TCP, so dropping a message breaks its connection.')
      : '',
  ];
}
