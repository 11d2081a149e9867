// The run: a recording, arranged so that any part of it is found at once. Events count from 1, nodes from 1.

/** The name of an event without a message, such as a timeout, is its kind alone. */
const MESSAGE = 'Receive';

/**
 * A time during which a server does the same.
 * @typedef {object} Stay
 * @property {number} from in nanoseconds
 * @property {number} to
 * @property {'leads'|'down'|'paused'} what
 * @property {number} reign
 */

/** A recording with its answers. */
export class Run {
  /** @param {object} recording see recording.go */
  constructor(recording) {
    this.recording = recording;
    this.nodes = recording.nodes.length - 1;
    this.count = recording.events.at.length;
    this.end = Math.max(recording.end, 1);
    this.firstWords = recording.words.map((text) => text.split(' ', 1)[0]);
    this.needed = new Map(recording.needed.map((cause) => [cause.event, cause]));
    this.stays = recording.states.map((states) => this.#staysOf(states));
    this.flight = 0; // the longest time that a message has taken
    for (let event = 1; event <= this.count; event++) {
      if (this.isMessage(event))
        this.flight = Math.max(this.flight, this.timeOf(event) - this.timeOf(this.causeOf(event)));
    }
  }

  #staysOf(states) {
    const stays = [];
    let open = null;
    for (const s of states) {
      const what = !s.up && s.event ? 'down' : s.paused ? 'paused' : s.leads ? 'leads' : '';
      if (open && open.what === what && (what !== 'leads' || open.reign === s.reign)) continue;
      const at = this.timeOf(s.event);
      if (open) open.to = at;
      open = what ? { from: at, to: this.end, what, reign: s.reign } : null;
      if (open) stays.push(open);
    }
    return stays;
  }

  timeOf(event) {
    return event ? this.recording.events.at[event - 1] : 0;
  }

  nodeOf(event) {
    return this.recording.events.node[event - 1];
  }

  senderOf(event) {
    return this.recording.events.from[event - 1];
  }

  /** Returns the event whose step sent the message of an event, 0 if there is none. */
  causeOf(event) {
    return this.recording.events.cause[event - 1];
  }

  isMessage(event) {
    return this.senderOf(event) > 0 && this.causeOf(event) > 0;
  }

  /** Returns the kind of the message, such as "AppendEntries", or of the event. */
  kindOf(event) {
    const { words, events } = this.recording;
    const kind = words[events.kind[event - 1]];
    return kind === MESSAGE ? this.firstWords[events.what[event - 1]] : kind;
  }

  /** Says what an event was. */
  textOf(event) {
    const { words, events, nodes } = this.recording;
    const kind = words[events.kind[event - 1]];
    const what = words[events.what[event - 1]];
    return kind === MESSAGE ? `receives from ${nodes[this.senderOf(event)]}: ${what}` : `${kind} ${what}`.trim();
  }

  /** Returns the number of events that have happened before time t. */
  eventsBefore(t) {
    const { at } = this.recording.events;
    let low = 0;
    let high = at.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (at[middle] < t) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the events in which the messages arrived that were sent in an event. */
  sentIn(event) {
    const found = [];
    const last = this.eventsBefore(this.timeOf(event) + this.flight + 1);
    for (let next = event + 1; next <= last; next++) if (this.causeOf(next) === event) found.push(next);
    return found;
  }

  /** Returns the state of a server after an event, with its log as places in recording.entries. */
  stateAfter(server, event) {
    let log = [];
    let state = null;
    for (const s of this.recording.states[server - 1]) {
      if (s.event > event) break;
      if (state && s.first > state.first) log = log.filter((e) => this.recording.entries[e].position >= s.first);
      log.length = Math.min(log.length, s.keep);
      if (s.add) log.push(...s.add);
      state = s;
    }
    return { ...state, log };
  }

  /** Returns the names of the kinds of messages, the most frequent first. */
  messageKinds() {
    const counts = new Map();
    for (let event = 1; event <= this.count; event++) {
      if (this.isMessage(event)) counts.set(this.kindOf(event), (counts.get(this.kindOf(event)) ?? 0) + 1);
    }
    return [...counts].sort((a, b) => b[1] - a[1]).map(([kind]) => kind);
  }
}
