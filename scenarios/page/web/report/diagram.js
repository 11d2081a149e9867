// The diagram: a lane for each node, with the messages between them and the steps of the cause.

import { part } from '../dom.js';
import { drawAxis, drawFaults, drawLanes, drawOperations, drawPartitions } from './lanes.js';
import { countBelow, kindOf } from './run.js';
import { shape, Sheet, TOP } from './sheet.js';
import { view } from './view.js';

/** @import { Message } from './run.js' */

/** The greatest numbers of messages that are drawn, and that get labels. */
const [MOST_DRAWN, MOST_LABELLED] = [900, 160];

/** The least and the greatest height of a lane, and the room for the legend below them, in pixels. */
const [LOW_LANE, HIGH_LANE, LEGEND] = [27, 64, 36];

/** The greatest length of a message that is its own label. Others are labelled with their kind. */
const SHORT = 32;

/** The radius of the circle around the number of a step, in pixels. */
const BADGE = 10;

/** Draws the diagram, as high as fits on the first screen. */
export function drawDiagram() {
  const svg = part('diagram');
  const { top, width } = svg.getBoundingClientRect();
  const room = (innerHeight - (top + scrollY) - TOP - LEGEND) / view.scene.lanes.length;
  const sheet = new Sheet(width, Math.floor(Math.min(Math.max(room, LOW_LANE), HIGH_LANE)));
  const badges = badgesOf(sheet);
  for (const draw of [drawPartitions, drawLanes, drawViolation, drawCaptions]) draw(sheet);
  for (const draw of [drawFaults, drawAxis, drawOperations, drawMessages, drawSteps]) draw(sheet);
  svg.setAttribute('height', String(sheet.height));
  svg.replaceChildren(sheet.shapes, sheet.labels, ...badges);
}

/**
 * Returns the point of an event.
 * @param {Sheet} sheet
 * @param {number} event
 */
const pointOf = (sheet, event) => [sheet.x(event), sheet.y(view.run.nodeOf(event))];

/** Returns a numbered circle for each visible step of the cause, and keeps labels away from it. @param {Sheet} sheet */
function badgesOf(sheet) {
  return view.run.cause.flatMap(({ event, text }, i) => {
    if (!sheet.extent(event, event)) return [];
    const [x, y] = pointOf(sheet, event);
    sheet.taken.push([x - BADGE, x + BADGE, y]);
    const content = [shape('circle', { cx: x, cy: y, r: BADGE }), shape('text', { x, y }, `${i + 1}`)];
    return [shape('g', { class: 'badge', 'data-event': event }, shape('title', {}, text), ...content)];
  });
}

/** Writes the first clause of each step of the cause beside its circle. @param {Sheet} sheet */
function drawCaptions(sheet) {
  for (const { event, text } of view.run.cause.toReversed()) {
    if (!view.run.nodeOf(event) || !sheet.extent(event, event)) continue;
    const [x, y] = pointOf(sheet, event);
    const spots = [17, -17].flatMap((dy) => [0.5, 1, 0].map((share) => [x, y + dy, share]));
    const visible = spots.filter((spot) => spot[1] < sheet.height - 5);
    sheet.label(
      text
        .replace(/^\w+:? /, '')
        .replace(/^receives from \w+ .*?: /, '') // the arrow has the message
        .split('; ')[0]
        .replace(/ \(.*\)/, ''),
      'caption',
      visible,
      420,
    );
  }
}

/** @param {Sheet} sheet */
function drawViolation(sheet) {
  const { violation } = view.run;
  if (!violation || !sheet.extent(violation.event, violation.event)) return;
  const [x, y] = [sheet.x(violation.event), sheet.y(0)];
  sheet.add('path', { d: `M${x} ${y - 6}V${sheet.height}`, class: 'violation' }, violation.detail);
  const spots = [7, -7].map((offset) => [x + offset, y, offset < 0 ? 1 : 0]);
  sheet.label('violation', 'caption', spots);
}

/**
 * Draws the visible messages. Those of the cause and of the selected event get their labels first.
 * @param {Sheet} sheet
 */
function drawMessages(sheet) {
  const { scene, event } = view;
  const first = scene.anchors[countBelow(scene.places, view.from)];
  const last = scene.anchors[countBelow(scene.places, view.to) - 1];
  const visible = scene.messages.filter((m) => m.ended >= first && m.sent <= last);
  part('closer').hidden = visible.length <= MOST_DRAWN;
  if (visible.length > MOST_DRAWN) return;
  /** @param {Message} m */
  const isKey = (m) => !m.lost && (m.ended === event || (scene.chain.has(m.ended) && scene.chain.has(m.sent)));
  const labelled = new Set(); // a broadcast has one label
  for (const m of visible.toSorted((a, b) => Number(isKey(b)) - Number(isKey(a)) || b.ended - a.ended)) {
    const spots = drawArrow(sheet, m, isKey(m));
    const style = m.lost ? 'lost' : isKey(m) ? 'strong' : 'soft';
    const broadcast = `${m.sent} ${m.lost} ${kindOf(m)}`;
    if (visible.length > MOST_LABELLED || labelled.has(broadcast)) continue;
    const name = m.text.startsWith(`${kindOf(m)} reply`) ? 'reply' : kindOf(m);
    const texts = isKey(m) && m.text.length <= SHORT ? [m.text, name] : [name];
    if (texts.some((text) => sheet.label(text, style, spots))) labelled.add(broadcast);
  }
}

/**
 * Draws a message, and returns the spots for its label. A lost message ends in a cross before its receiver.
 * @param {Sheet} sheet
 * @param {Message} m
 * @param {boolean} key
 */
function drawArrow(sheet, m, key) {
  const [x, y] = [sheet.x(m.sent), sheet.y(m.from)];
  const [dx, dy] = [sheet.x(m.ended) - x, sheet.y(m.to) - y];
  const badge = view.run.cause.some(({ event }) => event === m.ended);
  const share = 1 - Math.min(0.4, (badge || m.lost ? BADGE + 1 : 3) / Math.hypot(dx, dy));
  const d = `M${x} ${y}${dy ? 'l' : `q${dx / 2} ${-sheet.lane} `}${dx * share} ${dy * share}`;
  const style = `message ${m.lost ? 'lost' : key ? 'key' : ''}`;
  sheet.add('path', { d, class: style, 'data-event': m.lost ? m.sent : m.ended }, view.run.describe(m));
  const crossed = Math.max(1, Math.round(Math.abs(dy) / sheet.lane));
  return Array.from({ length: crossed }, (_, i) => (i + 0.5) / crossed).flatMap((along) =>
    [0.5, 1, 0].map((side) => [x + dx * along, y + (dy ? dy * along : -sheet.lane / 2), side]),
  );
}

/** Draws a dot for each event of the explanation, and a ring around the selected event. @param {Sheet} sheet */
function drawSteps(sheet) {
  for (const [event, { text }] of view.run.needed) {
    const [cx, cy] = pointOf(sheet, event);
    if (sheet.extent(event, event)) sheet.add('circle', { cx, cy, r: 3, class: 'step', 'data-event': event }, text);
  }
  if (!view.event) return;
  const [cx, cy] = pointOf(sheet, view.event);
  sheet.add('circle', { cx, cy, r: BADGE + 3, class: 'selected' });
}
