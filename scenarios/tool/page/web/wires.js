// The links from each leader to its followers, the impaired links, and the messages in flight.

/** @import {Film, Link, Network} from './film.js' */
/** @import {Layout} from './layout.js' */
import { button, labelled, rem } from './controls.js';
import { make, part, refill } from './dom.js';
import { markOf } from './focus.js';
import { arcOf } from './layout.js';
import { TROUBLES } from './links.js';
import { current, view } from './state.js';
import { lookOf } from './verdicts.js';
import { serverName } from './words.js';

/** @param {Layout} layout */
export function drawWires(layout) {
  refill(part('wires'), ...view.films.flatMap((film, row) => wiresOf(layout, film, row)));
  refill(part('mail'), ...(view.messages ? view.films.flatMap((film, row) => mailOf(layout, film, row)) : []));
}

/** @param {Network} network @param {number} from @param {number} to */
const troubleOf = ({ links }, from, to) => links.find((link) => link.from === from && link.to === to)?.trouble;

/** Returns the word for the trouble of a link, which need not be in the menu. @param {Link} link */
const signOf = ({ trouble }) => TROUBLES[trouble]?.mark ?? 'faulty';

/** @param {Layout} layout @param {Film} film @param {number} row */
function wiresOf(layout, film, row) {
  const network = current(film.network);
  return network.sides.map((side, k) => {
    const { members, leader } = side;
    // After a forced member list, one side can have two leaders.
    const leaders = members.filter((i) => i === leader || network.leaders.includes(i));
    const followed = members
      .map((to) => ({ from: current(film.servers[to]).follows, to }))
      .filter(({ from, to }) => from !== to && leaders.includes(from) && !troubleOf(network, from, to));
    const impaired = network.links.filter(({ from, to }) => members.includes(from) && members.includes(to));
    // If all links have the same trouble, one label says more than a tangle of arcs.
    const isUniform =
      members.length > 2 &&
      impaired.length === members.length * (members.length - 1) &&
      impaired.every(({ trouble }) => trouble === impaired[0].trouble);
    if (isUniform) {
      const x = (layout.edges[k] + layout.edges[k + 1]) / 2;
      const label = make('text', { x, y: layout.top(row) + layout.arch / 3 }, `all links: ${signOf(impaired[0])}`);
      return make('g', { class: lookOf(side) }, label);
    }
    return make(
      'g',
      { class: lookOf(side) },
      ...followed.map((link) => make('path', { d: arcOf(layout, row, link).path })),
      ...impaired.map((link) => make('path', { class: 'trouble', d: arcOf(layout, row, link).path })),
      ...troubleLabels(layout, row, impaired),
    );
  });
}

/**
 * Returns a label above each server whose incoming links are impaired. In the middle of a link, a label would stand
 * above servers that have nothing to do with it.
 * @param {Layout} layout
 * @param {number} row
 * @param {Link[]} impaired
 */
function troubleLabels(layout, row, impaired) {
  return [...Map.groupBy(impaired, (link) => link.to)].map(([to, links]) => {
    const marks = new Set(links.map(signOf));
    const [x, centre] = layout.spot(to, row);
    const y = centre - layout.disc / 2 - Math.min(layout.arch / 2, rem());
    return make('text', { x, y }, `${[...marks].join(', ')} to ${serverName(to)}`);
  });
}

/**
 * Returns a button for each message in flight. None covers another, and a lost one gets half of the way.
 * @param {Layout} layout
 * @param {Film} film
 * @param {number} row
 */
function mailOf(layout, film, row) {
  const network = current(film.network);
  const size = 1.6 * rem();
  /** @type {number[][]} */
  const taken = [];
  return film.messages.flatMap((m, index) => {
    if (view.t < m.sent || view.t >= m.end) return [];
    if (!m.lost && troubleOf(network, m.from, m.to) === 'cut') return []; // it waits in a TCP connection
    const arc = arcOf(layout, row, m);
    const spot = arc.point(Math.min(m.lost ? 0.5 : 1, (view.t - m.sent) / (m.end - m.sent)));
    if (!layout.wide) spot[1] = Math.max(spot[1], 1.6 * rem() + size / 2); // below the headings
    while (taken.some(([x, y]) => Math.hypot(x - spot[0], y - spot[1]) < size)) spot[0] += Math.sign(m.to - m.from);
    taken.push(spot);
    const mark = markOf(`message:${m.sign}`, `sent:${serverName(m.from)}`);
    const element = button(`message ${m.lost ? 'lost' : ''} ${mark}`, m.sign, 'card', `message ${row} ${index}`);
    element.style.transform = `translate(${spot[0]}px,${spot[1]}px)`;
    return [
      make('svg', { 'aria-hidden': 'true' }, make('path', { d: arc.path })),
      labelled(`${m.kind} from ${serverName(m.from)} to ${serverName(m.to)}`, element),
    ];
  });
}
