// The ground of the stage: one area for each side, and the cuts between them, which slide to their places.

import { make, refill, part, calm } from './dom.js';

const SLIDE = 480; // milliseconds

/** The slant of a cut, as a share of the height. */
export const LEAN = 0.045;

/** Returns half of the width of a cut, in pixels. @param {import('./layout.js').Layout} layout */
export const halfCut = ({ wide }) => (wide ? 9 : 6);

/** The place of each cut at half of the height, and half of its width. @type {{x: number, gap: number}[]} */
let blades = [];
let slides = 0;

/** The arguments of the last slide. */
let target = '';

/**
 * Lets the cuts slide to where a layout has them.
 * @param {import('./layout.js').Layout} layout
 * @param {string[]} looks the class of each side
 */
export function slideGround(layout, looks) {
  const wanted = [layout.edges, layout.height, looks].join();
  if (wanted === target) return;
  target = wanted;
  const gap = halfCut(layout);
  const goal = layout.edges.slice(1, -1).map((x) => ({ x, gap }));
  const start = goal.map((g, i) => blades[i] ?? { x: blades.length ? layout.width + 60 : g.x, gap: 0 });
  for (const blade of blades.slice(goal.length)) {
    // the cut that was mended closes where it was
    start.push(blade);
    goal.push({ x: blade.x, gap: 0 });
  }
  const still =
    calm.matches ||
    !blades.length ||
    start.every((s, i) => Math.abs(s.x - goal[i].x) + Math.abs(s.gap - goal[i].gap) < 0.5);
  const id = ++slides;
  const begin = performance.now();
  const step = (/** @type {number} */ now) => {
    if (id !== slides) return;
    const share = still ? 1 : Math.min(1, Math.max(0, now - begin) / SLIDE);
    const eased = 1 - (1 - share) ** 3;
    blades = goal.map((g, i) => ({
      x: start[i].x + (g.x - start[i].x) * eased,
      gap: start[i].gap + (g.gap - start[i].gap) * eased,
    }));
    if (share === 1) blades = blades.filter((b) => b.gap > 0);
    paintGround(layout, looks);
    if (share < 1) requestAnimationFrame(step);
  };
  step(begin);
}

/** Paints the areas and the cuts. @param {import('./layout.js').Layout} layout @param {string[]} looks */
function paintGround({ width, height }, looks) {
  const lean = height * LEAN;
  const edges = [{ x: -99, gap: 0 }, ...blades, { x: width + 99, gap: 0 }];
  refill(
    part('areas'),
    ...edges.slice(1).map((right, k) => {
      const left = edges[k];
      return make('path', {
        class: `area ${looks[Math.min(k, looks.length - 1)]}`,
        d:
          `M${left.x + left.gap + lean} 0L${right.x - right.gap + lean + 0.6} ` +
          `0L${right.x - right.gap - lean + 0.6} ${height}L${left.x + left.gap - lean} ${height}z`,
      });
    }),
  );
  refill(
    part('blades'),
    ...blades
      .filter((b) => b.gap > 2)
      .flatMap(({ x }) => [
        make('path', { class: 'blade', d: `M${x + lean} 0L${x - lean} ${height}` }),
        make(
          'g',
          { class: 'scissors', transform: `translate(${x + lean * 0.9} 8) rotate(5)` },
          make('circle', { cx: -7, cy: 4, r: 4.5 }),
          make('circle', { cx: 7, cy: 4, r: 4.5 }),
          make('path', { d: 'M-5 8L5 30M5 8L-5 30' }),
        ),
      ]),
  );
}
