// Checks the layout at three sizes. SCREENSHOTS=FOLDER also saves a picture at each size, and the visible text.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';

export const SIZES = {
  phone: { width: 390, height: 664 },
  desktop: { width: 1920, height: 1080 },
  projector: { width: 1280, height: 720 },
};

/** Returns the defects of the layout. It runs in the page. */
function layoutDefects() {
  dispatchEvent(new Event('resize')); // the browser's own event may come later
  const boxes = (selector) =>
    [...document.querySelectorAll(selector)]
      .map((element) => Object.assign(element.getBoundingClientRect(), { text: element.textContent }))
      .filter((box) => box.width);
  const meet = (a, b) => a.left + 2 < b.right && b.left + 2 < a.right && a.top + 2 < b.bottom && b.top + 2 < a.bottom;
  /** Returns the lines of text, which can be shorter or longer than their elements. */
  const lines = (selector) =>
    [...document.querySelectorAll(selector)].flatMap((element) =>
      [...element.childNodes].flatMap((node) => {
        const range = document.createRange();
        range.selectNodeContents(node);
        return [...range.getClientRects()].map((box) => Object.assign(box, { text: element.textContent }));
      }),
    );
  const clientLines = lines('.client div > *');
  const parts = [...boxes('.server, .label, .client > :not(div), .verdict > *, .row'), ...clientLines];
  const crosses = (line, cut) => {
    const x = cut.right - (cut.width * (line.bottom - cut.top)) / cut.height;
    return line.left < x && x < line.right;
  };
  const bar = document.getElementById('buttons');
  const foot = getComputedStyle(bar).position === 'fixed' ? bar.getBoundingClientRect().top : innerHeight;
  const onPhone = '[data-do=guess], [data-mode=chapter] :is(#stage, #say, #more, #panel)';
  // In an attempt, a long hint may push the timeline below the screen.
  const onProjector = '#strip, #verdict, [data-mode=chapter] main:not(:has(#more [data-do=chapter])) #ribbon';
  const panel = document.getElementById('panel');
  return [
    ...parts.flatMap((a, i) =>
      parts
        .slice(0, i)
        .filter((b) => meet(a, b))
        .map((b) => `${a.text} covers ${b.text}`),
    ),
    ...clientLines
      .filter((line) => boxes('.blade').some((cut) => crosses(line, cut)))
      .map((line) => `${line.text} crosses the cut`),
    ...[...clientLines, ...lines('.status')]
      .filter((line) => boxes('#heal').some((button) => meet(line, button)))
      .map((line) => `the button of the cut covers ${line.text}`),
    ...lines('.verdict b')
      .filter((line) => boxes('.message').some((message) => meet(line, message)))
      .map((line) => `a message covers ${line.text}`),
    ...boxes(innerWidth > innerHeight ? onProjector : onPhone)
      .filter((box) => box.bottom + scrollY > foot + 1)
      .map((box) => `${box.text} is below the first screen`),
    ...boxes('#guide button')
      .filter((box) => box.top < 0 || box.bottom > innerHeight || box.right > innerWidth)
      .map((box) => `${box.text} is off the screen`),
    new Set(boxes('#chapters button').map((box) => Math.round(box.bottom))).size > 1 && 'the list of chapters wraps',
    document.documentElement.scrollWidth > innerWidth && 'the page scrolls sideways',
    (panel.scrollHeight > panel.clientHeight + 1 || panel.scrollWidth > panel.clientWidth + 1) && 'the panel scrolls',
  ].filter(Boolean);
}

/** Returns the defects of the current view at all sizes. */
export async function inspect(page, name) {
  const folder = process.env.SCREENSHOTS;
  const found = [];
  for (const [size, viewport] of Object.entries(SIZES)) {
    await page.setViewportSize(viewport);
    await page.waitForFunction((width) => innerWidth === width, viewport.width);
    found.push(...(await page.evaluate(layoutDefects)).map((defect) => `${name}, ${size}: ${defect}`));
    if (folder) await page.screenshot({ path: `${folder}/${name}-${size}.png` });
  }
  const visible = (await page.locator('header, #stage:visible, #panel, #strip, #summary').allInnerTexts()).join('\n\n');
  assert.doesNotMatch(visible, /undefined|NaN|\*/);
  if (folder) writeFileSync(`${folder}/${name}.txt`, visible);
  return found;
}
