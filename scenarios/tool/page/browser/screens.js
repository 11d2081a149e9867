// Checks the layout at three sizes, with a wide and a narrow font. SCREENSHOTS=FOLDER also saves a picture of each, and
// the visible text. The daily run checks most views only where there is least room.

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { isNightly } from './browser.js';

export const SIZES = {
  phone: { width: 390, height: 664 },
  desktop: { width: 1920, height: 1080 },
  projector: { width: 1280, height: 720 },
};

/**
 * The page uses the reader's fonts. DejaVu is among the widest that systems choose, and Liberation, which has the widths
 * of Times and Arial, is among the narrowest. `.ci/run tools` installs both.
 */
export const FONTS = {
  narrow: { serif: 'Liberation Serif', sans: 'Liberation Sans' },
  wide: { serif: 'DejaVu Serif', sans: 'DejaVu Sans' },
};

/** Replaces the fonts of the page, and throws an error if the system lacks one of them. It runs in the page. */
export async function useFonts(fonts) {
  for (const [kind, family] of Object.entries(fonts)) {
    await new FontFace('probe', `local("${family}")`).load().catch(() => {
      throw new Error(`the tests need the font ${family}`);
    });
    // Liberation lacks signs such as ✓, which would otherwise come from any font of the system.
    document.documentElement.style.setProperty(`--${kind}`, `"${family}", "DejaVu Sans"`);
  }
}

/** Returns the texts below 12 pixels, and a stage with less than 40 % of a phone's height. It runs in the page. */
export function sizeDefects() {
  const found = new Set();
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const { data, parentElement: element } = walker.currentNode;
    if (!data.trim() || !element.checkVisibility()) continue;
    const scale = element.getScreenCTM?.().a ?? 1; // the timeline is a scaled drawing
    const size = parseFloat(getComputedStyle(element).fontSize) * scale;
    if (size > 0 && size < 12) found.add(`${data} has ${size} pixels`);
  }
  const stage = document.getElementById('stage');
  const { top, bottom } = stage.getBoundingClientRect();
  const share = (Math.min(bottom + scrollY, innerHeight) - (top + scrollY)) / innerHeight;
  if (innerWidth <= 700 && !stage.hidden && share < 0.4) found.add(`the stage has ${share} of the height`);
  return [...found];
}

/** Returns the labels of the timeline that cover another or an operation, or leave the window. It runs in the page. */
export function timelineDefects() {
  const boxes = (selector) =>
    [...document.querySelectorAll(selector)]
      .map((element) => Object.assign(element.getBoundingClientRect(), { text: element.textContent }))
      .filter((box) => box.width);
  const labels = boxes('#ribbon text');
  // Firefox adds twice the width of the stroke to each side of a path's client rectangle, so this measures the path.
  const bars = [...document.querySelectorAll('#ribbon .op')]
    .filter((bar) => bar.getBoundingClientRect().width)
    .map((bar) => {
      const { x, y, width, height } = bar.getBBox();
      const start = new DOMPoint(x, y).matrixTransform(bar.getScreenCTM());
      const end = new DOMPoint(x + width, y + height).matrixTransform(bar.getScreenCTM());
      return { left: start.x, top: start.y, right: end.x, bottom: end.y, text: 'a bar' };
    });
  // The box of a text is higher than its letters.
  const meet = (a, b) =>
    a.left < b.right && b.left < a.right && a.top + a.height / 5 < b.bottom && b.top < a.bottom - a.height / 5;
  return labels.flatMap((a, i) => [
    ...[...labels.slice(0, i), ...bars].filter((b) => meet(a, b)).map((b) => `${a.text} covers ${b.text}`),
    ...(a.left < 0 || a.right > innerWidth ? [`${a.text} leaves the window`] : []),
  ]);
}

/** Returns the defects of the layout. It runs in the page. */
export function layoutDefects() {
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
  // A text can be anywhere in the box of its client, depending on its font. So the whole box must be free.
  const clients = boxes('.client');
  const clientLines = lines('.client div > *');
  const parts = [
    ...boxes('.server, .label, .client > :not(div), .verdict > *, #conflict span, .row, #storage'),
    ...clientLines,
  ];
  const crosses = (line, cut) => {
    const x = cut.right - (cut.width * (line.bottom - cut.top)) / cut.height;
    return line.left < x && x < line.right;
  };
  /** Reports whether a heading reaches the gap around a cut, which is at least 12 pixels wide. */
  const touches = (line, cut) => {
    const x = (y) => cut.right - (cut.width * (y - cut.top)) / cut.height;
    return line.left < x(line.top) + 6 && x(line.bottom) - 6 < line.right;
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
    ...lines('.verdict b')
      .filter((line) => line.width && boxes('.blade').some((cut) => touches(line, cut)))
      .map((line) => `${line.text} touches the cut`),
    ...[...clients, ...boxes('.status')]
      .filter((box) => boxes('#heal').some((button) => meet(box, button)))
      .map((box) => `the button of the cut covers ${box.text}`),
    ...clients
      .filter((client) => boxes('.label').some((label) => meet(client, label)))
      .map((client) => `${client.text} reaches the labels of the servers`),
    ...lines('#storage small, #token')
      .filter((line) => boxes('#storage').some((box) => line.left < box.left || line.right > box.right))
      .map((line) => `${line.text} is wider than the storage`),
    ...lines('#conflict b')
      .filter(
        (line) => line.left < 0 || line.right > innerWidth || boxes('#conflict i').some((sign) => meet(line, sign)),
      )
      .map((line) => `${line.text} is wider than its side`),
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

/**
 * Returns the defects of the current view, on a phone and a projector with the wide font.
 * @param {import('playwright-core').Page} page
 * @param {string} name
 * @param {{everywhere?: boolean}} [options] everywhere adds the other sizes and fonts, as the nightly run does
 */
export async function inspect(page, name, { everywhere = isNightly || Boolean(process.env.SCREENSHOTS) } = {}) {
  const folder = process.env.SCREENSHOTS;
  const found = [];
  const sizes = everywhere ? SIZES : { phone: SIZES.phone, projector: SIZES.projector };
  const fonts = everywhere ? FONTS : { wide: FONTS.wide };
  for (const [size, viewport] of Object.entries(sizes)) {
    await page.setViewportSize(viewport);
    await page.waitForFunction((width) => innerWidth === width, viewport.width);
    for (const [font, families] of Object.entries(fonts)) {
      await page.evaluate(useFonts, families);
      const defects = [];
      for (const find of [layoutDefects, sizeDefects, timelineDefects]) defects.push(...(await page.evaluate(find)));
      found.push(...defects.map((defect) => `${name}, ${size}, ${font} font: ${defect}`));
      if (folder) await page.screenshot({ path: `${folder}/${name}-${size}-${font}.png` });
    }
  }
  const visible = (await page.locator('header, #stage:visible, #panel, #strip, #summary').allInnerTexts()).join('\n\n');
  assert.doesNotMatch(visible, /undefined|NaN|\*/);
  if (folder) writeFileSync(`${folder}/${name}.txt`, visible);
  return found;
}
