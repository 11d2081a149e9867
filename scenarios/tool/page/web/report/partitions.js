// Partitions: the periods in which links are cut, with the groups of nodes that they separate.

/** @import { Recording } from './recording.js' */

/**
 * @typedef {object} Partition
 * @property {number} from its first event
 * @property {number} to
 * @property {number[][]} groups the servers that links still connect, the largest group first
 * @property {number[]} nodes the nodes that lose a link; of a link between a server and a client, only the client
 * @property {(a: number, b: number) => boolean} separates whether a link between two nodes is cut
 * @property {string} text
 */

/**
 * Returns the partitions of a run, in order.
 * @param {Recording} recording
 * @returns {Partition[]}
 */
export function partitionsOf({ cuts, servers, nodes: names }) {
  return cuts.flatMap(({ event, links }, i) => {
    if (!links.length) return [];
    const cut = new Set(links.map(String));
    /** @type {Partition['separates']} */
    const separates = (a, b) => cut.has(`${a},${b}`) || cut.has(`${b},${a}`);
    /** @type {number[][]} */
    let groups = [];
    for (let server = 1; server <= servers; server++) {
      const joined = groups.filter((g) => g.some((n) => !cut.has(`${n},${server}`) || !cut.has(`${server},${n}`)));
      groups = [...groups.filter((g) => !joined.includes(g)), [...joined.flat(), server].sort((a, b) => a - b)];
    }
    groups.sort((a, b) => b.length - a.length);
    const nodes = [...new Set(links.flatMap((link) => (Math.max(...link) > servers ? [Math.max(...link)] : link)))];
    const single = links
      .filter(([a, b]) => a < b || !cut.has(`${b},${a}`))
      .map(([a, b]) => `${names[a]}${cut.has(`${b},${a}`) ? '↔' : '→'}${names[b]}`);
    const sides = groups.map((group) => `{${group.map((n) => names[n]).join(' ')}}`);
    const text = groups.length > 1 ? `partition ${sides.join(' | ')}` : `cut ${single.join(' ')}`;
    return [{ from: event, to: cuts[i + 1]?.event ?? Infinity, groups, nodes, separates, text }];
  });
}
