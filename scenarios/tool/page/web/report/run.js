// The run: a recording with indexes for the questions that the report asks.

/** @import { Recording } from './recording.js' */

/**
 * @typedef {object} Message
 * @property {number} from
 * @property {number} to
 * @property {number} sent the event that sent it
 * @property {number} ended the event of its arrival; for a lost message, halfway between two events
 * @property {string} text
 * @property {string} lost the reason for its loss, or ''
 */

/**
 * Returns the number of elements of an ascending list that are less than value.
 * @param {number[]} list
 * @param {number} value
 */
export function countBelow(list, value) {
  let [low, high] = [0, list.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (list[middle] < value) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns a time in seconds, with the digits that the terminal prints. @param {number} time */
export const seconds = (time) => (Math.floor(time / 1e3) / 1e6).toFixed(6);

/** Returns the kind of a message, such as "AppendEntries". @param {Message} message */
export const kindOf = (message) => message.text.split(' ', 1)[0];

export class Run {
  /** @param {Recording} recording */
  constructor(recording) {
    this.recording = recording;
    this.count = recording.events.at.length;
    this.violation = recording.found.at(0);
    this.cause = recording.cause ?? [];
    const lines = [...recording.needed, ...(recording.loop ?? [])];
    /** The line of the explanation for each event on it. */
    this.needed = new Map(lines.flatMap((line) => (line.steps ?? [line.event]).map((event) => [event, line])));
    this.decisions = Map.groupBy(recording.decisions ?? [], ({ event }) => event);
    this.messages = this.#messages();
    this.reigns = this.#reigns();
  }

  #messages() {
    const { events, words, lost } = this.recording;
    /** @type {Message[]} */
    const all = [];
    events.cause.forEach((sent, i) => {
      if (sent && words[events.kind[i]] === 'Receive')
        all.push({
          from: events.from[i],
          to: events.node[i],
          sent,
          ended: i + 1,
          text: words[events.what[i]],
          lost: '',
        });
    });
    for (const { from, to, cause, after, what, why } of lost) {
      if (cause && to) all.push({ from, to, sent: cause, ended: after + 0.5, text: words[what], lost: words[why] });
    }
    return all;
  }

  /** Returns the periods in which a server believes that it leads. */
  #reigns() {
    /** @type {{node: number, reign: number, from: number, to: number}[]} */
    const all = [];
    for (const [i, states] of this.recording.states.entries()) {
      for (const [k, { leads, reign, event }] of states.entries()) {
        const before = states[k - 1];
        if (leads && before?.leads && before.reign === reign) continue;
        if (before?.leads) all[all.length - 1].to = event;
        if (leads) all.push({ node: i + 1, reign, from: event, to: Infinity });
      }
    }
    return all;
  }

  /** @param {number} event */
  timeOf(event) {
    return this.recording.events.at[Math.floor(event) - 1] ?? 0;
  }

  /** Returns the node of an event, 0 for a fault. @param {number} event */
  nodeOf(event) {
    return this.recording.events.node[event - 1];
  }

  /** Returns the event whose step sent the message of an event, or 0. @param {number} event */
  causeOf(event) {
    return this.recording.events.cause[event - 1] ?? 0;
  }

  /**
   * Returns the cause of an event, or else the previous step of its node at the same instant, or 0.
   * @param {number} event
   */
  triggerOf(event) {
    if (this.causeOf(event) || !this.nodeOf(event)) return this.causeOf(event);
    const before = event > 1 ? this.recording.events.node.lastIndexOf(this.nodeOf(event), event - 2) + 1 : 0;
    return this.timeOf(before) === this.timeOf(event) ? before : 0;
  }

  /** Returns the last event up to a time. @param {number} time */
  eventAt(time) {
    return Math.max(1, countBelow(this.recording.events.at, time + 1));
  }

  /** Describes an event with its node and its decisions. @param {number} event */
  textOf(event) {
    const { words, events, nodes } = this.recording;
    const [kind, what] = [words[events.kind[event - 1]], words[events.what[event - 1]]];
    if (kind === 'Faulted') return `fault: ${what}`;
    const input = kind === 'Receive' ? `receives from ${nodes[events.from[event - 1]]}: ${what}` : `${kind} ${what}`;
    const decisions = (this.decisions.get(event) ?? []).map(({ text }) => words[text]);
    return [`${nodes[this.nodeOf(event)]} ${input}`.trim(), ...decisions].join('; ');
  }

  /** Describes a message with its sender and its receiver. @param {Message} message */
  describe({ from, to, text, lost }) {
    return `${this.recording.nodes[from]} → ${this.recording.nodes[to]}: ${text}${lost && ` (not delivered: ${lost})`}`;
  }

  /**
   * Returns the state of a server after an event, with its log as indexes into recording.entries.
   * @param {number} server
   * @param {number} event
   */
  stateAfter(server, event) {
    const states = this.recording.states[server - 1];
    /** @type {number[]} */
    let log = [];
    let [state] = states;
    for (const s of states) {
      if (s.event > event) break;
      if (s.first > state.first) log = log.filter((e) => this.recording.entries[e].position >= s.first);
      log.length = Math.min(log.length, s.keep);
      log.push(...(s.add ?? []));
      state = s;
    }
    return { ...state, log };
  }
}
