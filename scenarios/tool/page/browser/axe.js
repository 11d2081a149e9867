// What axe-core finds wrong in a page.

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** Returns what axe-core finds wrong, one line for each element. */
export async function violations(page) {
  return page.evaluate(async (source) => {
    if (!globalThis.axe) (0, eval)(source); // eslint-disable-line no-eval -- loads the library into the page
    const { violations: found } = await globalThis.axe.run();
    return found.flatMap((v) => v.nodes.map((node) => `${v.id}: ${node.target} ${node.failureSummary}`));
  }, axe);
}
