// The diagram of a report draws the messages of every numbered step in bold. This needs no browser.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Run } from '../web/report/run.js';
import { Scene } from '../web/report/scene.js';

// Older versions of Node.js lack this function. Run uses it only for decisions, of which this recording has none.
Map.groupBy ??= () => new Map();

const words = ['Start', 'Receive', 'Put', 'Update', 'Ping', 'lost'];

/** n1 sends Put to n2, which loses two Updates to n1. A Ping is lost, and another arrives. Only event 3 is a step. */
const recording = {
  words,
  nodes: ['', 'n1', 'n2'],
  servers: 2,
  states: [],
  cuts: [],
  found: [],
  needed: [],
  cause: [{ event: 3, at: 2, text: 'n2 receives from n1 Put' }],
  events: {
    at: [0, 1, 2, 3],
    node: [1, 2, 2, 1],
    from: [0, 0, 1, 2],
    cause: [0, 0, 1, 2],
    kind: [0, 0, 1, 1],
    what: [0, 0, 2, 4],
  },
  lost: [
    { from: 2, to: 1, cause: 2, after: 2, what: 4, why: 5 },
    { from: 2, to: 1, cause: 3, after: 3, what: 3, why: 5 },
    { from: 2, to: 1, cause: 3, after: 4, what: 3, why: 5 },
  ],
};

for (const narrow of [true, false]) {
  test(`the messages of a step are bold in the ${narrow ? 'narrow' : 'whole'} diagram`, () => {
    const scene = new Scene(new Run(recording), { narrow, hidden: new Set() });
    assert.deepEqual(
      scene.messages.filter((m) => scene.isBold(m)).map((m) => m.text),
      ['Put', 'Update', 'Update'],
    );
  });
}
