// The types of a recording; see package recording. Events and nodes count from 1, and times are nanoseconds.

/** The version of recordings that this page reads. */
export const FORMAT = 1;

/**
 * @typedef {{event: number, at: number, text: string, steps?: number[], kind?: string, fault?: boolean}} Line
 * @typedef {{id: string, detail: string, at: number, event: number, node: number}} Violation
 * @typedef {{event: number, up: boolean, paused?: boolean, leads?: boolean, reign: number, follows?: number,
 *   committed: number, applied: number, first: number, keep: number, add?: number[], unread?: boolean}} State
 * @typedef {{client: number, text: string, answer: string, outcome: string, called: number, returned: number,
 *   return: number}} Op
 */

/**
 * @typedef {object} Recording
 * @property {number} format
 * @property {string} scenario
 * @property {string} doc
 * @property {string} seed
 * @property {string} name
 * @property {string} digest
 * @property {string} reign
 * @property {string[]} nodes
 * @property {number} servers
 * @property {number} end
 * @property {string} verdict
 * @property {{name: string, verdict: string, reason: string, text: string}[]} checks
 * @property {Violation[]} found
 * @property {string[]} schedule
 * @property {string} case
 * @property {string} again
 * @property {{heading: string, title: string, settings: string[], notices: string[], summary: string,
 *   verdict: string}} overview
 * @property {Line[]} [timeline]
 * @property {Line[]} needed
 * @property {Line[]} moments
 * @property {Op[]} ops
 * @property {{position: number, reign: number}[]} entries
 * @property {State[][]} states
 * @property {{event: number, links: [number, number][]}[]} cuts
 * @property {Record<'at'|'node'|'kind'|'what'|'from'|'cause', number[]>} events
 * @property {{from: number, to: number, cause: number, after: number, what: number, why: number}[]} lost
 * @property {string[]} words
 * @property {{event: number, text: number}[]} [decisions]
 * @property {{node: number, kind: string, from: number, to: number}[]} [gaps]
 * @property {{node: number, kind: string, from: number, to: number}[]} [tenures]
 * @property {[string, string][]} [labels]
 * @property {{at: number, source: string, text: string}[]} [logs]
 * @property {number[]} [applied]
 * @property {string[]} [legend]
 * @property {{rule: string}} [rule]
 * @property {string} [headline]
 * @property {Line[]} [cause]
 * @property {Line[]} [loop]
 * @property {string} [summary]
 * @property {{without: string, text: string, moments: Line[]}} [passing]
 * @property {[string, string][]} [analyses]
 * @property {[string, string][]} [commands]
 */
