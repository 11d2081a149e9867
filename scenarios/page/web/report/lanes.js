// The background of the diagram: partitions, the lanes with their leaders, gaps and operations, faults, and the axis.

import { countBelow, seconds } from './run.js';
import { IDLE } from './scene.js';
import { LEFT, shape, TOP } from './sheet.js';
import { view } from './view.js';

/** @import { Sheet } from './sheet.js' */

/** The least distance between two times on the axis, in pixels. */
const TICK = 130;

/** The distances of a label from the start of its bar, in pixels. The second one leaves room for a number. */
const INDENTS = [6, 17];

/** The widths to which the label of a fault is cut, in turn, until it fits. */
const FAULT_WIDTHS = [300, 170, 100, 46];

/**
 * Draws each partition as a band, with a tint for each side and a wall between separated lanes.
 * @param {Sheet} sheet
 */
export function drawPartitions(sheet) {
  const { lanes, partitions } = view.scene;
  for (const { from, to, groups, nodes, separates, text } of partitions) {
    const extent = sheet.extent(from, to);
    if (!extent) continue;
    sheet.add('rect', { ...extent, y: TOP - 17, height: 17, class: 'band' }, text);
    sheet.label(text, 'strong', [[extent.x + 8, TOP - 7]], extent.width - 10);
    lanes.forEach((node, i) => {
      if (!nodes.includes(node)) return;
      const y = TOP + i * sheet.lane;
      const side = groups[0].some((server) => !separates(node, server)) ? 'band' : 'band other';
      sheet.add('rect', { ...extent, y, height: sheet.lane, class: side }, text);
      if (node <= view.run.recording.servers && separates(node, lanes[i - 1])) {
        sheet.add('path', { d: `M${extent.x} ${y}h${extent.width}`, class: 'wall' });
        sheet.strokes.push([extent.x, y, extent.x + extent.width, y]);
      }
    });
  }
}

/**
 * Draws the line of each node, the reigns of leaders and holders, and the gaps of nodes that are down or paused.
 * @param {Sheet} sheet
 */
export function drawLanes(sheet) {
  const { recording, reigns } = view.run;
  sheet.labels.append(shape('rect', { width: LEFT, height: sheet.height, class: 'margin' }));
  for (const node of view.scene.lanes) {
    sheet.add('path', { d: `M${LEFT} ${sheet.y(node)}H${sheet.width}`, class: 'lane' });
    sheet.labels.append(shape('text', { x: 20, y: sheet.y(node), class: 'name' }, recording.nodes[node]));
  }
  const tenures = recording.tenures ?? [];
  const periods = [
    ...reigns.map((r) => ({ ...r, style: 'leads', text: `leads ${recording.reign || 'reign'} ${r.reign}` })),
    ...tenures.map((t) => ({ ...t, style: t.kind === 'holder' ? 'leads' : 'overlap', text: t.kind })),
    ...(recording.gaps ?? []).map((gap) => ({ ...gap, style: 'gap', text: gap.kind })),
  ];
  for (const { node, from, to, style, text } of periods) {
    const extent = sheet.extent(from, to || Infinity);
    if (!extent || !view.scene.lanes.includes(node)) continue;
    const y = sheet.y(node);
    sheet.add('rect', { ...extent, y: y - 7, height: 14, class: style }, `${recording.nodes[node]} ${text}`);
    const spots = INDENTS.map((indent) => [extent.x + indent, y]);
    // The label of a holder must end before the overlap, which is drawn over its bar.
    const overlap = periods.find((p) => p.style === 'overlap' && p.node === node && from <= p.from && p.from <= to);
    const uncovered = overlap && style === 'leads' ? sheet.extent(from, overlap.from) : extent;
    if (uncovered) sheet.label(text, style, spots, uncovered.width - 17);
  }
}

/** Draws the operations of the clients, from call to return. @param {Sheet} sheet */
export function drawOperations(sheet) {
  const { run, filter, scene } = view;
  for (const op of run.recording.ops) {
    if (filter.narrow && ![op.called, op.returned].some((e) => run.needed.has(e) || scene.chain.has(e))) continue;
    const extent = sheet.extent(op.called, op.returned || (op.return < 0 ? Infinity : run.eventAt(op.return)));
    if (!extent || extent.width < 1) continue;
    const [y, text] = [sheet.y(op.client), `${op.text} → ${op.outcome === 'ok' ? op.answer : op.outcome}`];
    const event = op.returned || op.called;
    sheet.add('rect', { ...extent, y: y - 7, height: 14, rx: 3, class: `op ${op.outcome}`, 'data-event': event }, text);
    INDENTS.some((indent) => sheet.label(text, 'op', [[extent.x + indent, y]], extent.width - indent - 4));
  }
}

/**
 * Draws a line for some faults, the latest first. Those among the steps of the cause are bold.
 * @param {Sheet} sheet
 * @param {boolean} numbered whether to draw the faults among the steps, or the others
 */
export function drawFaults(sheet, numbered) {
  const { run, filter } = view;
  for (const { kind, event, text } of run.recording.moments.toReversed()) {
    if (kind !== 'fault' || !sheet.extent(event, event)) continue;
    const isStep = run.cause.some((step) => step.event === event && step.fault);
    if (isStep !== numbered || (filter.narrow && !isStep && !run.needed.has(event))) continue;
    const [x, y] = [sheet.x(event), sheet.y(0)];
    const line = { d: `M${x} ${y + 8}V${sheet.height}`, class: numbered ? 'fault breaks' : 'fault' };
    sheet.add('path', { ...line, 'data-event': event }, text);
    const offsets = numbered ? [18, -18] : [0, -1]; // a numbered fault has its badge above its line
    const spots = offsets.map((offset) => [x + offset, y, offset < 0 ? 1 : 0]);
    const widths = numbered ? FAULT_WIDTHS : FAULT_WIDTHS.slice(0, 1);
    widths.some((width) => sheet.label(text.split(': {')[0], numbered ? 'breaks' : 'soft', spots, width));
  }
}

/** Draws the times of some events, and a mark where idle time is left out. @param {Sheet} sheet */
export function drawAxis(sheet) {
  const { anchors, places } = view.scene;
  const [first, end] = [countBelow(places, view.from), countBelow(places, view.to)];
  let [free, shown] = [0, -1];
  for (let i = first; i < end; i += Math.ceil((end - first) / 500)) {
    const [x, time] = [sheet.x(anchors[i]), view.run.timeOf(anchors[i])];
    if (
      x >= free &&
      time > shown &&
      Number.isInteger(anchors[i]) &&
      sheet.label(`${seconds(time)} s`, 'soft', [[x + 4, 9]])
    ) {
      sheet.add('path', { d: `M${x} 2v16`, class: 'lane' });
      [free, shown] = [x + TICK, time];
    }
    if (i === first) continue;
    const [before, idle] = [sheet.x(anchors[i - 1]), time - view.run.timeOf(anchors[i - 1])];
    if (idle >= IDLE && x - before > 14) {
      const d = `M${(x + before) / 2 - 6} 21l2 -3l3 6l3 -6l3 6l2 -3`;
      sheet.add('path', { d, class: 'idle' }, `${(idle / 1e9).toFixed(3)} s pass`);
    }
  }
}
