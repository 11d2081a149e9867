// The diagram: time goes to the right, each node has a line, and messages go from line to line. Only what is in sight is
// drawn, so the length of a run does not matter.

import { part } from '../dom.js';
import { colours } from './palette.js';
import { isShown, view } from './view.js';

/** Measures in pixels. */
const LEFT = 58;
const TOP = 44;
const BOTTOM = 26;
const LANE = { server: 50, client: 34 };
const BAR = 16;

/** If more messages than this are in sight, the reader has to come closer to see them. */
const MOST = 4000;

/** The greatest number of messages, each because of the one before, that are marked for the chosen event. */
const CHAIN = 12;

const canvas = part('diagram');
const pen = canvas.getContext('2d');
let colour = colours();

/** Returns the height of the line of a node, or the lower end for the node behind the last. */
export function lane(node) {
  const { servers } = view.run.recording;
  const above = Math.min(node - 1, servers) * LANE.server + Math.max(0, node - 1 - servers) * LANE.client;
  return TOP + above + (node <= servers ? LANE.server : LANE.client) / 2;
}

/** Returns the place of a time from the left edge. */
export function across(t) {
  return LEFT + ((t - view.from) / (view.to - view.from)) * (canvas.clientWidth - LEFT);
}

/** Returns the part of the width, from 0 to 1, at a place from the left edge. */
export function partAt(x) {
  return Math.max(0, (x - LEFT) / (canvas.clientWidth - LEFT));
}

/** Draws the part of the run that is in sight. */
export function drawDiagram() {
  const { run } = view;
  const height = lane(run.nodes) + LANE.client / 2 + BOTTOM;
  const scale = devicePixelRatio;
  const width = canvas.clientWidth;
  canvas.height = height * scale;
  canvas.width = width * scale;
  canvas.style.height = `${height}px`;
  colour = colours();
  pen.scale(scale, scale);
  pen.font = '12px system-ui, sans-serif';
  pen.textBaseline = 'middle';
  drawAxis(width, height);
  pen.save();
  pen.beginPath();
  pen.rect(LEFT, 0, width - LEFT, height);
  pen.clip();
  drawFaults(height);
  const stays = run.stays.flatMap((all, i) => all.map((stay) => ({ ...stay, server: i + 1 })));
  stays.forEach(drawStay);
  part('closer').hidden = drawMessages();
  stays.forEach(nameStay);
  run.recording.ops.forEach(drawOp);
  drawViolations(height);
  drawChosen();
  pen.restore();
}

function line(x1, y1, x2, y2, style, thick = 1, dash = []) {
  pen.strokeStyle = style;
  pen.lineWidth = thick;
  pen.setLineDash(dash);
  pen.beginPath();
  pen.moveTo(x1, y1);
  pen.lineTo(x2, y2);
  pen.stroke();
}

/** Writes text, shortened to a width; nothing if not even three letters fit. */
function write(text, x, y, style, room = Infinity) {
  let shown = text;
  if (pen.measureText(text).width > room) {
    const letters = Math.floor(room / 6.6) - 1;
    if (letters < 3) return;
    shown = `${text.slice(0, letters)}…`;
  }
  pen.fillStyle = style;
  pen.fillText(shown, x, y);
}

/** Draws the lines and names of the nodes, and the times below. */
function drawAxis(width, height) {
  const { run, muted } = view;
  for (let node = 1; node <= run.nodes; node++) {
    line(LEFT, lane(node), width, lane(node), colour.rule);
    write(run.recording.nodes[node], 16, lane(node), muted.has(node) ? colour.soft : colour.ink);
  }
  const step = niceStep((view.to - view.from) / (width / 130));
  for (let t = Math.ceil(Math.max(0, view.from) / step) * step; t <= Math.min(view.to, run.end); t += step) {
    line(across(t), height - BOTTOM, across(t), height - BOTTOM + 5, colour.soft);
    write(timeText(t, step), across(t) + 4, height - BOTTOM / 2, colour.soft);
  }
}

/** Returns the round number of nanoseconds next to one: 1, 2 or 5 times a power of ten. */
function niceStep(ns) {
  const power = 10 ** Math.floor(Math.log10(ns));
  return power * [1, 2, 5, 10].find((n) => n * power >= ns);
}

function timeText(t, step) {
  return `${(t / 1e9).toFixed(Math.max(0, 9 - Math.floor(Math.log10(step))))} s`;
}

/** Draws the faults as lines from top to bottom, with their names on the side that has more room. */
function drawFaults(height) {
  const faults = view.run.recording.moments.filter((m) => m.kind === 'fault');
  const places = [LEFT, ...faults.map(({ at }) => across(at)), canvas.clientWidth];
  faults.forEach(({ text }, i) => {
    const [before, x, after] = places.slice(i, i + 3);
    line(x, 4, x, height - BOTTOM, colour.soft, 1, [3, 4]);
    const left = i === faults.length - 1 && after - x < Math.min(x - before, pen.measureText(text).width);
    pen.textAlign = left ? 'right' : 'left';
    write(text, left ? x - 6 : x + 6, 29, colour.ink, (left ? x - before : after - x) - 12);
  });
  pen.textAlign = 'left';
}

/** Returns the left and the right end of a stay, as far as it is in sight. */
function ends({ from, to }) {
  const left = Math.max(across(from), LEFT - 2);
  return [left, Math.max(Math.min(across(to), canvas.clientWidth), left + 1)];
}

/** Draws a time during which a server leads, is down or is paused. */
function drawStay(stay) {
  const [left, right] = ends(stay);
  pen.fillStyle = stay.what === 'leads' ? colour.live : colour.ice;
  pen.fillRect(left, lane(stay.server) - BAR / 2, right - left, BAR);
}

/** Writes what the server does, over the messages. */
function nameStay(stay) {
  const [left, right] = ends(stay);
  const leads = stay.what === 'leads';
  const text = leads ? `leads ${view.run.recording.reign} ${stay.reign}` : stay.what;
  const width = pen.measureText(text).width + 10;
  if (right - left < width) return;
  pen.fillStyle = leads ? colour.live : colour.ice;
  pen.fillRect(left, lane(stay.server) - BAR / 2, width, BAR);
  write(text, left + 5, lane(stay.server) + 1, leads ? colour['on-live'] : colour['on-ice']);
}

/** Draws the messages; returns false if there are too many. */
function drawMessages() {
  const { run, narrow } = view;
  const first = run.eventsBefore(view.from) + 1;
  const last = run.eventsBefore(view.to + run.flight);
  const shown = [];
  for (let event = first; event <= last; event++) {
    if (isShown(event) && run.timeOf(run.causeOf(event)) <= view.to) shown.push(event);
  }
  if (shown.length > MOST) return false;
  const strong = shown.filter((event) => run.needed.has(event));
  arrows(shown, colour.soft, narrow ? 1.5 : 0.6);
  arrows(strong, colour.ink, 1.5);
  return true;
}

/** Draws the messages that arrive in some events, all at once, which is much quicker than one by one. */
function arrows(events, style, thick) {
  const { run } = view;
  const size = 2 + 2 * thick;
  pen.strokeStyle = style;
  pen.fillStyle = style;
  pen.lineWidth = thick;
  pen.setLineDash([]);
  pen.beginPath();
  for (const event of events) {
    const x = across(run.timeOf(event));
    const y = lane(run.nodeOf(event));
    pen.moveTo(across(run.timeOf(run.causeOf(event))), lane(run.senderOf(event)));
    pen.lineTo(x, y);
    pen.fillRect(x - size / 2, y - size / 2, size, size);
  }
  pen.stroke();
}

/** Draws an operation of a client: filled if it was done, hollow if nobody knows. */
function drawOp(op) {
  const x = across(op.call);
  const width = Math.max(across(op.return < 0 ? view.run.end : op.return) - x, 2);
  if (x > canvas.clientWidth || x + width < LEFT) return;
  const y = lane(op.client);
  const done = op.outcome === 'ok';
  pen.fillStyle = done ? colour.ink : colour.page;
  pen.fillRect(x, y - BAR / 2, width, BAR);
  pen.strokeStyle = colour.ink;
  pen.lineWidth = 1;
  pen.setLineDash(op.outcome === 'unknown' ? [4, 3] : []);
  pen.strokeRect(x, y - BAR / 2, width, BAR);
  write(`${op.text} → ${op.answer || op.outcome}`, x + 5, y + 1, done ? colour.page : colour.ink, width - 9);
}

function drawViolations(height) {
  for (const { at, node, id } of view.run.recording.found) {
    const x = across(at);
    line(x, 4, x, height - BOTTOM, colour.wrong, 2);
    pen.textAlign = 'right';
    write(id, x - 6, 13, colour.wrong);
    pen.textAlign = 'left';
    if (!node) continue;
    pen.beginPath();
    pen.arc(x, lane(node), 9, 0, 7);
    pen.stroke();
  }
}

/** Draws the chosen event with the messages that led to it. */
function drawChosen() {
  const { run, event } = view;
  if (!event || !run.nodeOf(event)) return;
  const chain = [];
  for (let cause = event; cause && run.isMessage(cause) && chain.length < CHAIN; cause = run.causeOf(cause))
    chain.push(cause);
  arrows(chain, colour.focus, 2);
  pen.setLineDash([]);
  pen.lineWidth = 3;
  pen.strokeStyle = colour.focus;
  pen.beginPath();
  pen.arc(across(run.timeOf(event)), lane(run.nodeOf(event)), 6, 0, 7);
  pen.stroke();
}

/** Returns the event next to a place in the diagram, 0 if none is near. */
export function eventNear(x, y) {
  const { run } = view;
  const reach = (12 / (canvas.clientWidth - LEFT)) * (view.to - view.from);
  const t = view.from + partAt(x) * (view.to - view.from);
  let nearest = 0;
  let least = 14;
  for (let event = run.eventsBefore(t - reach) + 1; event <= run.eventsBefore(t + reach); event++) {
    const node = run.nodeOf(event);
    if (!node || (run.isMessage(event) && !isShown(event))) continue;
    const distance = Math.hypot(across(run.timeOf(event)) - x, lane(node) - y);
    if (distance < least) [nearest, least] = [event, distance];
  }
  return nearest;
}
