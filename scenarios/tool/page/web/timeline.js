// The timeline: the cluster as a ribbon that splits with the network, then one row for each client.

/** @import {Film, Op} from './film.js' */
import { SPACING, firstFitting, lengthOf, placeCaptions, readFont } from './captions.js';
import { clientName, isRecording } from './catalog.js';
import { field, rem } from './controls.js';
import { make, part, refill } from './dom.js';
import { opsOf, valueAt } from './film.js';
import { isGuided, sentenceNow, view } from './state.js';
import { plain } from './terms.js';
import { SECOND, range, seconds, serverName } from './words.js';

// All lengths are in sixteenths of a rem.
const STRAND_GAP = 3;
const ROW = 18;

/** The most rows for the labels of faults. A lesson must fit on one screen. */
const FAULT_ROWS = isRecording ? 4 : 1;

/** The films, the width and the last instant of the current drawing. */
let plotted = { films: /** @type {Film[]} */ ([]), width: 0, until: 0, place: '', font: '' };

/** @param {number} t */
const xOf = (t) => (Math.min(t, plotted.until) / view.films[0].end) * plotted.width;

export function drawTimeline() {
  const width = (part('time').clientWidth * 16) / rem();
  if (!width) return; // the timeline is hidden
  const { end } = view.films[0];
  const until = isGuided() ? view.t : end; // the future would spoil a prediction
  const font = readFont();
  if (
    plotted.font !== font ||
    plotted.until !== until ||
    plotted.place !== view.place ||
    plotted.films !== view.films ||
    plotted.width !== width
  ) {
    plotted = { films: view.films, width, until, place: view.place, font };
    plot();
  }
  part('time').style.setProperty('--now', `${(100 * view.t) / end}%`);
  Object.assign(field('scrubber'), { max: end / SECOND, value: view.t / SECOND });
  part('scrubber').setAttribute('aria-valuetext', `${seconds(view.t)}. ${plain(sentenceNow().text)}`);
}

function plot() {
  const [first, second] = view.films;
  const clients = first.connections.map((_, c) => c).filter((c) => !second && opsOf(first, c, first.end).length);
  const marks = first.beats
    .filter(({ at, kind }) => at <= plotted.until && !(isRecording && kind === 'broken'))
    .flatMap(({ at, mark }) => (mark ? [{ x: xOf(at), text: mark }] : []));
  const captions = placeCaptions(marks, plotted.width, FAULT_ROWS);

  const top = ROW * (1 + Math.max(0, ...captions.map(({ row }) => row)));
  const height = second ? 38 : 42;
  const bottom = top + view.films.length * (height + 4);
  const rows = bottom + (isRecording ? ROW + 4 : 0);
  part('time').style.setProperty('--top', `${top / 16}rem`);
  part('ribbon').setAttribute('viewBox', `0 0 ${plotted.width} ${rows + clients.length * ROW}`);
  refill(
    part('ribbon'),
    make('path', { class: 'span idle', d: `M${xOf(first.end)} ${top + height / 2}H${plotted.width}` }),
    ...captions.flatMap(({ x, left, row, text }) => [
      isRecording ? make('path', { class: 'stem', d: `M${x} ${row * ROW + 2}V${top}` }) : '',
      make('text', { x: left, y: row * ROW + 12 }, text),
    ]),
    ...view.films.flatMap((film, row) => ribbonOf(film, top + row * (height + 4), height)),
    ...(isRecording ? axisOf(first, top, bottom) : []),
    ...clients.flatMap((c, row) => opBars(first, c, rows + row * ROW)),
  );
}

/**
 * Returns the seconds below the ribbon. Violations stand among them, where no fault can displace them.
 * @param {Film} film
 * @param {number} top the upper edge of the ribbon
 * @param {number} y the lower one
 */
function axisOf(film, top, y) {
  const steps = range(6).flatMap((power) => [1, 2, 5].map((digit) => digit * 10 ** power * SECOND));
  const step = steps.find((t) => xOf(t) > lengthOf('0000 s')) ?? film.end;
  const ticks = range(Math.ceil(film.end / step)).map((i) => ({ at: i * step, text: `${(i * step) / SECOND} s` }));
  const violations = film.beats.filter(({ kind }) => kind === 'broken');

  /** @type {{left: number, right: number}[]} */
  const taken = [];
  /** @type {(at: number, text: string, look: string, from: number) => Element[]} */
  const tickOf = (at, text, look, from) => {
    const left = Math.max(0, Math.min(xOf(at) - lengthOf(text) / 2, plotted.width - lengthOf(text)));
    const right = left + lengthOf(text) + SPACING;
    if (taken.some((other) => other.left < right && left < other.right)) return [];
    taken.push({ left, right });
    return [
      make('path', { class: `stem ${look}`, d: `M${xOf(at)} ${from}V${y + 1}` }),
      make('text', { class: look, x: left, y: y + 15 }, text),
    ];
  };
  return [
    ...violations.flatMap(({ at }) => tickOf(at, '✕ violation', 'violation', top)),
    ...ticks.flatMap(({ at, text }) => tickOf(at, text, 'second', y - 4)),
  ];
}

/** Returns the periods in which a side keeps its place and its leader. @param {Film} film */
function strandsOf(film) {
  /** @type {{key: string, from: number, to: number, offset: number, size: number, look: string, label: string}[]} */
  const strands = [];
  film.network.forEach(({ at, is }, n) => {
    const to = film.network[n + 1]?.at ?? film.end;
    let offset = 0;
    for (const { members, leader, live } of is.sides) {
      const reign = leader < 0 ? '' : `leads ${film.reign} ${valueAt(film.servers[leader], at).reign}`;
      const single = reign ? `${serverName(leader)} ${live ? reign : 'believes it leads'}` : 'no\u00a0leader';
      const rivals = is.leaders.filter((i) => members.includes(i)).map(serverName);
      const label = rivals.length > 1 ? `${rivals.join(',\u00a0')} lead` : single;
      const look = !live ? 'frozen' : !reign ? 'idle' : is.leaders.length > 1 ? 'split' : 'live';
      const key = [offset, members, look, label].join();
      const open = strands.findLast((strand) => strand.key === key && strand.to === at);
      if (open) open.to = to;
      else strands.push({ key, from: at, to, offset, size: members.length, look, label });
      offset += members.length;
    }
  });
  return strands;
}

/** @param {Film} film @param {number} top @param {number} height */
function ribbonOf(film, top, height) {
  const unit = (height + STRAND_GAP) / film.servers.length;
  const name = view.films.length > 1 ? film.name : '';
  const strands = strandsOf(film)
    .filter(({ from }) => from < plotted.until)
    .flatMap(({ from, to, offset, size, look, label }) => {
      const [y, high, long] = [top + offset * unit, size * unit - STRAND_GAP, Math.max(0, xOf(to) - xOf(from) - 2)];
      const x = xOf(from) + (height / 2 - offset * unit) * 0.2;
      const left = Math.max(xOf(from), lengthOf(name)) + SPACING;
      const text = high > 12 ? firstFitting([plain(label), label.split(' ')[0]], xOf(from) + long - left) : '';
      return [
        make('path', { class: `span ${look}`, d: `M${x} ${y}h${long}l${-high * 0.2} ${high}h${-long}z` }),
        make('text', { class: look, x: left, y: y + high / 2 + 5 }, text),
      ];
    });
  return [...strands, make('text', { x: 4, y: top + 24 }, name)];
}

/** The states of an operation that a server has carried out, even if its condition was false. */
const ANSWERED = /^(✓|→|✕ refused)/;

/** Returns the labels of an operation, the longest first. @param {Op} op @param {string} state */
function labelsOf({ text, written }, state) {
  const verb = text.split(' ')[0];
  if (isRecording) return written ? [`${text} ${state}`, `${verb} ${state}`, verb] : [];
  const word = text.split(' = ')[1] ?? verb;
  return [...(view.chapter ? [] : [`${text} ${state}`]), `${word} ${plain(state)}`, word];
}

/** Returns a bar from each call to its return. @param {Film} film @param {number} client @param {number} y */
function opBars(film, client, y) {
  const bars = opsOf(film, client, plotted.until).flatMap((op, i, ops) => {
    const [from, to] = [xOf(op.call), Math.max(xOf(op.call) + 3, xOf(op.return))];
    const { state } = valueAt(op.badge, plotted.until);
    const room = (ops[i + 1] ? xOf(ops[i + 1].call) : plotted.width) - to - 6 - SPACING;
    const label = firstFitting(labelsOf(op, state), room);
    // In a long recording even a timeout is short. So only the answer is solid there, and an outage shows as a gap.
    const isBrief = !isRecording && to - from < 20;
    return [
      make('path', { class: isBrief ? 'op brief' : 'op', d: `M${from} ${y + 8}H${to}` }),
      isRecording && ANSWERED.test(state) ? make('path', { class: 'op brief', d: `M${to} ${y + 8}h-3` }) : '',
      label && make('text', { x: to + 6, y: y + 13 }, label),
    ];
  });
  return [make('text', { class: 'name', x: -5, y: y + 13 }, clientName(client)), ...bars];
}
