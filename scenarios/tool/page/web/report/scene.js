// The scene: the messages that the diagram draws, the order of its lanes, and its axis. An axis that is not to scale
// keeps only the order of events: each drawn event gets about one unit, so idle time takes almost no room.

import { partitionsOf } from './partitions.js';
import { countBelow, kindOf } from './run.js';

/** @import { Run, Message } from './run.js' */

/** The number of messages that are followed back from each step of the cause. */
const CHAIN = 3;

/** The width of a step on such a chain, in units. */
const EMPHASIS = 3.5;

/** The time between two drawn events that counts as idle, in nanoseconds. */
export const IDLE = 50e6;

/** The unit of an axis that is to scale, in nanoseconds. */
export const UNIT = 1e6;

/**
 * @typedef {object} Filter
 * @property {boolean} narrow whether only the messages of the explanation are drawn
 * @property {boolean} toScale whether distances on the axis are proportional to time
 * @property {Set<string>} hidden the kinds of messages, and the names of nodes, that are left out otherwise
 */

export class Scene {
  /**
   * @param {Run} run
   * @param {Filter} filter
   */
  constructor(run, { narrow, hidden, toScale }) {
    this.run = run;
    this.toScale = toScale;
    this.partitions = partitionsOf(run.recording);
    /** The steps of the cause, and those whose messages led to them. */
    this.chain = this.#chain();
    const names = run.recording.nodes;
    this.messages = narrow
      ? this.#neededMessages()
      : run.messages.filter((m) => !hidden.size || ![kindOf(m), names[m.from], names[m.to]].some((w) => hidden.has(w)));
    const events = [
      ...[1, run.count, ...this.chain, ...run.needed.keys()],
      ...this.messages.flatMap((m) => [m.sent, m.ended]),
      ...[...this.partitions, ...run.reigns, ...(run.recording.gaps ?? [])].flatMap((p) => [p.from, p.to]),
      ...(run.recording.tenures ?? []).flatMap((t) => [t.from, t.to]),
    ];
    /** The drawn events in order, and their places on the axis. */
    this.anchors = [...new Float64Array(events).sort().filter((e, i, all) => e && e < Infinity && e !== all[i - 1])];
    this.length = 0;
    /** @type {number[]} */
    this.places = this.anchors.map((event, i) => {
      if (toScale) return (this.length = this.placeOf(event));
      const before = this.anchors[i - 1] ?? event;
      const idle = run.timeOf(event) - run.timeOf(before) >= IDLE;
      return (this.length += (this.chain.has(event) ? EMPHASIS : 1) + (idle ? 1 : 0));
    });
    const last = this.partitions.findLast((p) => p.groups.length > 1 && p.from <= (run.violation?.event ?? Infinity));
    const involved = this.#involvedNodes();
    const hasLane = (/** @type {number} */ node) => !narrow || node <= run.recording.servers || involved.has(node);
    /** The nodes from top to bottom. The sides of the last partition are together. */
    this.lanes = [...new Set([...(last?.groups.flat() ?? []), ...names.keys()])].filter((n) => n > 0 && hasLane(n));
  }

  /** Returns the nodes that have a step in the explanation, or an end of a drawn message. */
  #involvedNodes() {
    const steps = [...this.chain, ...this.run.needed.keys()];
    return new Set([...steps.map((event) => this.run.nodeOf(event)), ...this.messages.flatMap((m) => [m.from, m.to])]);
  }

  #chain() {
    const { run } = this;
    const chain = new Set(run.violation ? [run.violation.event] : []);
    for (const step of run.cause) {
      for (let event = step.event, n = 0; event && n <= CHAIN; event = run.triggerOf(event), n++) chain.add(event);
      for (const m of run.messages) if (m.sent === step.event && m.to > run.recording.servers) chain.add(m.ended);
    }
    return chain;
  }

  /**
   * Returns the messages that arrive in the explanation, and of those that it sends, the bold losses and the
   * first loss on each link.
   */
  #neededMessages() {
    const links = new Set();
    /** @param {number} event */
    const isNeeded = (event) => this.run.needed.has(event) || this.chain.has(event);
    const start = this.run.cause[0]?.event ?? 0;
    return this.run.messages.filter((m) => {
      if (!m.lost) return this.run.needed.has(m.ended) || this.isBold(m);
      const link = `${m.from},${m.to},${m.sent >= start}`;
      return this.isBold(m) || (isNeeded(m.sent) && !links.has(link) && links.add(link));
    });
  }

  /**
   * Reports whether a message belongs to a numbered step: it leads to the step, or the step has sent it and it is lost.
   * @param {Message} m
   */
  isBold(m) {
    if (m.lost) return this.run.cause.some((step) => step.event === m.sent);
    return this.chain.has(m.ended) && this.chain.has(m.sent);
  }

  /** Returns the place of any event on the axis. @param {number} event */
  placeOf(event) {
    if (this.toScale) return this.run.timeOf(Math.min(event, this.run.count)) / UNIT;
    const { anchors, places } = this;
    const i = countBelow(anchors, event);
    if (i === 0 || i === anchors.length) return i ? this.length + EMPHASIS : places[0];
    return places[i] - ((places[i] - places[i - 1]) * (anchors[i] - event)) / (anchors[i] - anchors[i - 1]);
  }
}
