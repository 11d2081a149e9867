// The background of the diagram: partitions, the lanes with their leaders, gaps and operations, and faults.

import { LEFT, shape, TOP } from './sheet.js';
import { view } from './view.js';

/** @import { Sheet } from './sheet.js' */

/** The distances of a label from the start of its bar, in pixels. The second one leaves room for a number. */
const INDENTS = [6, 17];

/** The least width of an operation, in pixels. */
const BRIEF = 2;

/** In a run with at most this many operations, such as written calls, a brief one has a label below it. */
const FEW_OPERATIONS = 30;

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
  /** The spots that have a brief operation. A long run has thousands at each. @type {Set<string>} */
  const marked = new Set();
  for (const op of run.recording.ops) {
    if (filter.narrow && ![op.called, op.returned].some((e) => run.needed.has(e) || scene.chain.has(e))) continue;
    const extent = sheet.extent(op.called, op.returned || (op.return < 0 ? Infinity : run.eventAt(op.return)));
    if (!extent) continue;
    const [y, text] = [sheet.y(op.client), `${op.text} → ${op.outcome === 'ok' ? op.answer : op.outcome}`];
    const event = op.returned || op.called;
    if (extent.width < BRIEF) {
      const spot = `${op.client} ${Math.round(extent.x / BRIEF)} ${op.outcome}`;
      const mark = { x: extent.x, y: y - 7, width: BRIEF, height: 14, class: `op brief ${op.outcome}` };
      if (!marked.has(spot)) sheet.add('rect', { ...mark, 'data-event': event }, text);
      marked.add(spot);
      if (run.recording.ops.length <= FEW_OPERATIONS) sheet.label(text, 'op', [[extent.x, y + 15]]);
      continue;
    }
    sheet.add('rect', { ...extent, y: y - 7, height: 14, rx: 3, class: `op ${op.outcome}`, 'data-event': event }, text);
    INDENTS.some((indent) => sheet.label(text, 'op', [[extent.x + indent, y]], extent.width - indent - 4));
  }
}

/**
 * Draws a line for some faults, the latest first. Those among the steps of the cause are bold. The end of a fault gets
 * a label only if the faults themselves leave room, and faults at one place share a label.
 * @param {Sheet} sheet
 * @param {boolean} numbered whether to draw the faults among the steps, or the others
 */
export function drawFaults(sheet, numbered) {
  const { run, filter } = view;
  const faults = run.recording.moments.filter(({ kind, event }) => kind === 'fault' && sheet.extent(event, event));
  const atPlace = Map.groupBy(faults, ({ event }) => sheet.x(event));
  /** @type {Set<number>} */
  const labelled = new Set();
  for (const { event, text } of faults.toReversed().sort((a, b) => Number(isEnd(a.text)) - Number(isEnd(b.text)))) {
    const isStep = run.cause.some((step) => step.event === event && step.fault);
    if (isStep !== numbered || (filter.narrow && !isStep && !run.needed.has(event))) continue;
    const [x, y] = [sheet.x(event), sheet.y(0)];
    const line = { d: `M${x} ${y + 8}V${sheet.height}`, class: numbered ? 'fault breaks' : 'fault' };
    sheet.add('path', { ...line, 'data-event': event }, text);
    const offsets = numbered ? [18, -18] : [0, -1]; // a numbered fault has its badge above its line
    const spots = offsets.map((offset) => [x + offset, y, offset < 0 ? 1 : 0]);
    if (labelled.has(x)) continue;
    labelled.add(x);
    const label = (atPlace.get(x) ?? []).map((fault) => fault.text.split(': {')[0]).join('; ');
    // A shortened end would read like the fault itself.
    const widths = isEnd(text) ? [Infinity] : numbered || !filter.narrow ? FAULT_WIDTHS : FAULT_WIDTHS.slice(0, 1);
    widths.some((width) => sheet.label(label, numbered ? 'breaks' : 'soft', spots, width));
  }
}

/** Reports whether a line of the story only ends faults. @param {string} text */
const isEnd = (text) => /^(recover|heal)\b| ends\b/.test(text);
