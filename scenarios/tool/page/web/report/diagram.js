// The diagram: a lane for each node, with the messages between them and the numbers of the steps of the cause.

import { part } from '../dom.js';
import { drawAxis } from './axis.js';
import { drawFaults, drawLanes, drawOperations, drawPartitions } from './lanes.js';
import { countBelow, kindOf } from './run.js';
import { IDLE, UNIT } from './scene.js';
import { LEFT, shape, Sheet, TOP } from './sheet.js';
import { view } from './view.js';

/** @import { Message } from './run.js' */

/** The greatest numbers of messages that are drawn, and that get labels. */
const [MOST_DRAWN, MOST_LABELLED] = [900, 160];

/** To scale, most arrows are upright, and hide the lanes unless each has this many pixels on average. */
const ARROW_ROOM = 5;

/** The least and the greatest height of a lane, and the room for the legend below them, in pixels. */
const [LOW_LANE, HIGH_LANE, LEGEND] = [27, 64, 36];

/** The greatest length of a message that is its own label. Others are labelled with their kind. */
const SHORT = 32;

/** Half the width of the badge with the number of a step, and the least distance of two badges, in pixels. */
const [BADGE, BADGE_GAP] = [10, 22];

/** Half the height of a label with its margin, in pixels. */
const CLEARANCE = 8;

/** The share of the screen from which on the diagram begins too low to be squeezed into the first one. */
const BELOW_FOLD = 0.7;

/** Draws the diagram, as high as fits on the first screen, or else on a screen of its own. */
export function drawDiagram() {
  const svg = part('diagram');
  const { top, width } = svg.getBoundingClientRect();
  const above = top + scrollY > BELOW_FOLD * innerHeight ? 0 : top + scrollY;
  const room = (innerHeight - above - TOP - LEGEND) / view.scene.lanes.length;
  const sheet = new Sheet(width, Math.floor(Math.min(Math.max(room, LOW_LANE), HIGH_LANE)));
  const badges = badgesOf(sheet);
  // What is drawn first gets the room for its label.
  for (const draw of [drawPartitions, drawLanes]) draw(sheet);
  drawFaults(sheet, true);
  drawViolation(sheet);
  drawFaults(sheet, false);
  for (const draw of [drawAxis, drawOperations, drawMessages, drawSteps]) draw(sheet);
  svg.setAttribute('height', String(sheet.height));
  svg.replaceChildren(sheet.shapes, sheet.labels, ...badges);
  for (const item of part('legend').querySelectorAll('li')) item.hidden = !svg.querySelector(item.dataset.for ?? '');
}

/**
 * Returns the point of an event.
 * @param {Sheet} sheet
 * @param {number} event
 */
const pointOf = (sheet, event) => [sheet.x(event), sheet.y(view.run.nodeOf(event))];

/**
 * Returns a badge with the number of each visible step of the cause, and keeps labels away from it. The badge of a
 * fault is a square. Badges that would cover each other move apart along their lane, and are tied to their events.
 * @param {Sheet} sheet
 */
function badgesOf(sheet) {
  const steps = view.run.cause.map((step, i) => ({ ...step, number: i + 1 }));
  const visible = steps.filter(({ event }) => sheet.extent(event, event));
  return [...Map.groupBy(visible, ({ event }) => view.run.nodeOf(event))].flatMap(([node, ofLane]) => {
    const y = sheet.y(node);
    const wanted = ofLane.map(({ event }) => sheet.x(event));
    return spread(wanted, LEFT + BADGE, sheet.width - BADGE).map((x, i) => {
      const { event, text, number, fault } = ofLane[i];
      sheet.taken.push({ left: x - BADGE, right: x + BADGE, top: y - BADGE, bottom: y + BADGE });
      if (x !== wanted[i]) sheet.labels.append(shape('path', { d: `M${x} ${y}H${wanted[i]}`, class: 'tether' }));
      const outline = fault
        ? shape('rect', { x: x - BADGE, y: y - BADGE, width: 2 * BADGE, height: 2 * BADGE, rx: 3 })
        : shape('circle', { cx: x, cy: y, r: BADGE });
      const content = [shape('title', {}, text), outline, shape('text', { x, y }, `${number}`)];
      return shape('g', { class: 'badge', 'data-event': event }, ...content);
    });
  });
}

/**
 * Returns ascending places near the wanted ones that are far enough apart for badges. If they do not all fit between
 * the edges, the first ones lie left of the diagram.
 * @param {number[]} wanted
 * @param {number} left
 * @param {number} right
 */
function spread(wanted, left, right) {
  const places = [...wanted];
  for (const i of places.keys()) places[i] = Math.max(places[i], i ? places[i - 1] + BADGE_GAP : left);
  for (let i = places.length - 1; i >= 0; i--) {
    places[i] = Math.min(places[i], i + 1 < places.length ? places[i + 1] - BADGE_GAP : right);
  }
  return places;
}

/** @param {Sheet} sheet */
function drawViolation(sheet) {
  const { violation } = view.run;
  if (!violation || !sheet.extent(violation.event, violation.event)) return;
  const [x, y] = [sheet.x(violation.event), sheet.y(0)];
  sheet.add('path', { d: `M${x} ${y + CLEARANCE}V${sheet.height}`, class: 'violation' }, violation.detail);
  const spots = [0.5, 1, 0].map((share) => [x, y, share]);
  sheet.label('violation', 'finding', spots);
}

/**
 * Draws the visible messages. A message gets a label only where that covers no arrow and no bold line. Those of
 * the cause and of the selected event get their labels first.
 * @param {Sheet} sheet
 */
function drawMessages(sheet) {
  const { scene, event } = view;
  const first = scene.anchors[countBelow(scene.places, view.from)];
  const last = scene.anchors[countBelow(scene.places, view.to) - 1];
  const visible = scene.messages.filter((m) => m.ended >= first && m.sent <= last);
  const isWide = scene.toScale && view.to - view.from > IDLE / UNIT;
  const most = isWide ? sheet.width / ARROW_ROOM : MOST_DRAWN;
  part('closer').hidden = visible.length <= most;
  if (visible.length > most) return;
  /** @param {Message} m */
  const isKey = (m) => m.ended === event || scene.isBold(m);
  const ordered = visible.toSorted((a, b) => Number(isKey(b)) - Number(isKey(a)) || b.ended - a.ended);
  const spotsOf = ordered.map((m) => drawArrow(sheet, m, isKey(m)));
  if (visible.length > MOST_LABELLED) return;
  for (const { event } of [...view.run.cause.filter(({ fault }) => fault), ...view.run.recording.found.slice(0, 1)]) {
    sheet.strokes.push([sheet.x(event), TOP, sheet.x(event), sheet.height]);
  }
  const labelled = new Set(); // a broadcast has one label
  for (const [i, m] of ordered.entries()) {
    const style = m.lost ? 'lost' : isKey(m) ? 'strong' : 'soft';
    const broadcast = `${m.sent} ${m.lost} ${kindOf(m)}`;
    if (labelled.has(broadcast)) continue;
    const name = m.text.startsWith(`${kindOf(m)} reply`) ? 'reply' : kindOf(m);
    const texts = isKey(m) && m.text.length <= SHORT ? [m.text, name] : [name];
    if (texts.some((text) => sheet.label(text, style, spotsOf[i]))) labelled.add(broadcast);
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
  const style = `message ${m.lost ? 'lost' : ''} ${key ? 'key' : ''}`;
  sheet.add('path', { d, class: style, 'data-event': m.lost ? m.sent : m.ended }, view.run.describe(m));
  if (!dy) {
    // A message to oneself is an arc, which rises half a lane. Its label stands below the lane.
    const peak = y - sheet.lane / 2;
    sheet.strokes.push([x, y, x + dx / 4, peak], [x + dx / 4, peak, x + (3 * dx) / 4, peak]);
    sheet.strokes.push([x + (3 * dx) / 4, peak, x + dx, y]);
    return [[x + dx / 2, y + sheet.lane / 2, 0.5]];
  }
  sheet.strokes.push([x, y, x + dx, y + dy]);
  // A label stands between two lanes, beside the arrow. The flatter the arrow, the further it must stand from it.
  const aside = 4 + Math.abs((dx / dy) * CLEARANCE);
  const crossed = Math.round(Math.abs(dy) / sheet.lane);
  const beside = Array.from({ length: crossed }, (_, i) => (i + 0.5) / crossed).flatMap((along) => [
    [x + dx * along + aside, y + dy * along, 0],
    [x + dx * along - aside, y + dy * along, 1],
  ]);
  // Within a zigzag there is no such room. Then the label of an important message stands behind its tail.
  const behind = [0.5, 1, 0].map((share) => [x, y - Math.sign(dy) * (BADGE + CLEARANCE), share]);
  return key ? [...beside, ...behind] : beside;
}

/** Draws a dot for each event of the explanation, and a ring around the selected event. @param {Sheet} sheet */
function drawSteps(sheet) {
  for (const [event, { text }] of view.run.needed) {
    const [cx, cy] = pointOf(sheet, event);
    const isOnLane = view.run.nodeOf(event) && sheet.extent(event, event); // a fault has its line
    if (isOnLane) sheet.add('circle', { cx, cy, r: 3, class: 'step', 'data-event': event }, text);
  }
  if (!view.event) return;
  const [cx, cy] = pointOf(sheet, view.event);
  sheet.add('circle', { cx, cy, r: BADGE + 3, class: 'selected' });
}
