// The places on the stage. Servers stand in a row, with their links as arcs above and their labels below, so that no
// line crosses a text.

/** @import {Film} from './film.js' */
import { rem } from './controls.js';
import { range } from './words.js';

/**
 * @typedef {object} Layout
 * @property {number} width the width of the ground, to the right of which the storage stands
 * @property {number} height
 * @property {boolean} wide whether there is room for long words
 * @property {boolean} compact whether the labels of the servers are left out, to make room for tables
 * @property {number[]} edges the borders of the sides, at half of the height
 * @property {number} lines the number of lines that a row of servers takes
 * @property {number} line the height of a line
 * @property {number} pitch the least distance between two servers
 * @property {number} disc the diameter of a server
 * @property {number} arch the greatest height of an arc
 * @property {(row: number) => number} top the upper edge of a protocol's row
 * @property {(server: number, row: number) => number[]} spot the centre of a server
 */

/** @typedef {{head: number, arch: number, disc: number, label: number, foot: number}} Heights */

/** The least heights of the parts of the stage, in rem, for one protocol and for two. */
const HEIGHTS = {
  wide: [
    { head: 4.9, arch: 3.3, disc: 4.6, label: 3.2, foot: 6.1 },
    { head: 2.7, arch: 1.1, disc: 3.4, label: 2.6, foot: 5.6 },
  ],
  narrow: [
    { head: 2, arch: 1.6, disc: 3.4, label: 3, foot: 5.6 },
    { head: 2.1, arch: 0.8, disc: 3.4, label: 3, foot: 7.2 },
  ],
};

/** The heights on a phone, if two clusters share the screen with a text and two tables. */
const COMPACT = { head: 1.9, arch: 0.9, disc: 3.4, label: 0.1, foot: 5.8 };

/** The width of the storage's column, in rem. */
const STORAGE_WIDTH = { wide: 8, narrow: 3.6 };

/** The least height of the head while it shows the values of a conflict, in rem. */
const CONFLICT_HEAD = { wide: 7.2, narrow: 5.6 };

/** The share of spare height that each part gets. On a phone, the width leaves the discs no room to grow. */
const GROWTH = {
  wide: { head: 0.3, arch: 0.2, disc: 0.26, label: 0.04, foot: 0.2 },
  narrow: { head: 0.5, arch: 0.27, disc: 0, label: 0, foot: 0.23 },
};

/**
 * Returns heights that fill the room, or the given ones if these already do.
 * @param {Heights} least
 * @param {Heights} growth
 * @param {number} lines the number of lines of servers in all rows
 * @param {number} room in rem
 * @returns {Heights}
 */
function stretch({ head, arch, disc, label, foot }, growth, lines, room) {
  const spare = Math.max(0, room - head - lines * (arch + disc + label) - foot);
  return {
    head: head + spare * growth.head,
    arch: arch + (spare * growth.arch) / lines,
    disc: disc + (spare * growth.disc) / lines,
    label: label + (spare * growth.label) / lines,
    foot: foot + spare * growth.foot,
  };
}

/**
 * Returns heights with a head of at least the given one. The arcs flatten first, so that the servers hardly move.
 * @param {Heights} heights
 * @param {number} head
 * @returns {Heights}
 */
function withHead(heights, head) {
  const flattest = 1.3;
  if (heights.head >= head) return heights;
  const arch = Math.max(heights.head + heights.arch - head, Math.min(heights.arch, flattest));
  return { ...heights, head, arch };
}

/** The least width and the height of a client in a recording, in rem. */
export const CLIENT_BOX = { wide: { width: 13, height: 4.3 }, narrow: { width: 10, height: 3.1 } };

/** The room for the wires above the clients, and the height of a client that shows only its result, in rem. */
export const CLIENTS_MARGIN = 1.3;
const CROWDED_CLIENT = 1.7;

/** Returns the number of clients that fit beside each other. @param {number} width @param {boolean} wide */
export const clientColumns = (width, wide) =>
  Math.max(1, Math.floor(width / (CLIENT_BOX[wide ? 'wide' : 'narrow'].width * rem())));

/** Returns the widths of the sides. @param {number} width @param {number[][]} groups the servers of each */
const widthsOf = (width, groups) =>
  groups.map((group) => (width * (group.length + 1)) / (groups.flat().length + groups.length));

/**
 * Returns heights with room for the seats, the rules and the clients of a recording. They suit its most crowded
 * instant, so that the stage does not jump whenever a client changes sides.
 * @param {Film} film
 * @param {number} width
 * @param {boolean} wide
 * @returns {Heights}
 */
function recordedHeights(film, width, wide) {
  const size = wide ? 'wide' : 'narrow';
  const { head, arch, disc, label } = HEIGHTS[size][0];
  const clientRows = film.network.flatMap(({ is: { sides, homes } }) => {
    const groups = sides.map(({ members }) => members);
    return widthsOf(width, groups).map((room, k) =>
      Math.ceil(homes.filter((home) => Math.max(0, home) === k).length / clientColumns(room, wide)),
    );
  });
  const most = Math.max(...clientRows);
  const hasSeats = film.servers.some((track) => track.some(({ is }) => is.seat));
  const hasImpaired = film.servers.some((track) => track.some(({ is }) => is.impaired));
  const hasRule = film.network.some(({ is }) => is.sides.some((side) => side.rule || side.rivals));
  return {
    head: hasRule ? 6.4 : wide ? head : 3.4,
    arch,
    disc,
    label: label + (hasSeats ? 1.2 : 0) + (hasImpaired ? 1.2 : 0),
    foot: CLIENTS_MARGIN + Math.max(Math.min(2, most) * CLIENT_BOX[size].height, most * CROWDED_CLIENT),
  };
}

/**
 * Lays out the servers. A side is about as wide as its share of them.
 * @param {number} stageWidth
 * @param {number[]} side the side of each server
 * @param {number} rows the number of protocols
 * @param {object} needs
 * @param {boolean} needs.tables whether the text is about the tables of the stores
 * @param {boolean} needs.storage whether the storage is shown
 * @param {boolean} needs.conflict whether the values of a conflict are shown
 * @param {number[]} needs.order all servers, in the order in which they stand within their sides
 * @param {number} needs.room the least height, in pixels
 * @param {?Film} needs.recording
 * @returns {Layout}
 */
export function layOut(stageWidth, side, rows, { tables, storage, conflict, order, room, recording }) {
  const unit = rem();
  const wide = stageWidth > Math.max(40, 7.6 * side.length) * unit;
  const size = wide ? 'wide' : 'narrow';
  const width = stageWidth - (storage ? STORAGE_WIDTH[size] * unit : 0);
  const compact = tables && !wide && rows > 1;
  const groups = range(Math.max(...side) + 1).map((k) => order.filter((i) => side[i] === k));
  const widths = widthsOf(width, groups);
  const edges = widths.reduce((all, w) => [...all, all[all.length - 1] + w], [0]);
  const columns = groups.map((group, k) =>
    Math.max(1, Math.min(group.length, Math.floor(widths[k] / ((wide ? 7.6 : 4.2) * unit)))),
  );
  const lines = Math.max(...groups.map((group, k) => Math.ceil(group.length / columns[k])));
  const usual = recording ? recordedHeights(recording, width, wide) : HEIGHTS[size][rows - 1];
  const least = withHead(compact ? COMPACT : usual, conflict ? CONFLICT_HEAD[size] : 0);
  const { head, arch, disc, label, foot } = stretch(least, GROWTH[size], rows * lines, room / unit);
  const line = (arch + disc + label) * unit;
  const top = (/** @type {number} */ row) => head * unit + row * lines * line;
  return {
    width,
    wide,
    compact,
    edges,
    lines,
    line,
    pitch: Math.min(...widths.map((w, k) => (w - (wide ? 1.5 : 0.5) * unit) / columns[k])),
    top,
    height: top(rows) + foot * unit,
    disc: disc * unit,
    arch: arch * unit,
    spot(server, row) {
      const k = side[server];
      const place = groups[k].indexOf(server);
      const gap = Math.min(12 * unit, (widths[k] - (wide ? 1.5 : 0.5) * unit) / columns[k]);
      return [
        edges[k] + widths[k] / 2 + ((place % columns[k]) - (columns[k] - 1) / 2) * gap,
        top(row) + Math.floor(place / columns[k]) * line + (arch + disc / 2) * unit,
      ];
    },
  };
}

/**
 * Returns the arc between two servers: its path, and a function for the point at a share of the way.
 * @param {Layout} layout
 * @param {number} row
 * @param {{from: number, to: number}} link
 */
export function arcOf(layout, row, { from, to }) {
  const [[x0, y0], [x1, y1]] = [from, to].map((i) => layout.spot(i, row)).map(([x, y]) => [x, y - layout.disc / 2]);
  if (layout.arch < 1.2 * rem() && y0 === y1) {
    // Arcs this flat would blur, so they share one bar.
    const y = y0 - layout.arch / 2;
    return {
      path: `M${x0} ${y0}V${y}H${x1}V${y1}`,
      point: (/** @type {number} */ share) => [x0 + (x1 - x0) * share, y],
    };
  }
  const rise = layout.arch * Math.min(1.25, 0.2 + (1.6 * Math.abs(x1 - x0)) / layout.width);
  return {
    path: `M${x0} ${y0}C${x0} ${y0 - rise} ${x1} ${y1 - rise} ${x1} ${y1}`,
    point(/** @type {number} */ share) {
      const along = share * share * (3 - 2 * share);
      return [x0 + (x1 - x0) * along, y0 + (y1 - y0) * along - 3 * rise * share * (1 - share)];
    },
  };
}
