// The servers: what each one is, and has in its log, after the chosen event.

import { make, part, refill } from '../dom.js';
import { view } from './view.js';

/** The number of entries at the end of a log that are shown. */
const SHOWN = 4;

/** Writes the table of the servers. */
export function drawServers() {
  const { run } = view;
  const { recording } = run;
  const event = view.event || run.count;
  part('instant').textContent = `After ${(run.timeOf(event) / 1e9).toFixed(6)} s`;
  refill(
    part('servers'),
    ...recording.states.map((_, i) => {
      const state = run.stateAfter(i + 1, event);
      const entries = state.log.slice(-SHOWN).map((e) => {
        const { position, reign, text } = recording.entries[e];
        const saved = position <= state.committed;
        return make(
          'li',
          { class: saved && 'saved', title: saved ? 'known to be committed' : 'not known to be committed' },
          make('small', {}, `${position}·${reign}`),
          ` ${text || '(no operation)'}`,
        );
      });
      const before = state.log.length - entries.length;
      return make(
        'tr',
        {},
        make('th', { scope: 'row' }, recording.nodes[i + 1]),
        make('td', {}, describe(state)),
        make(
          'td',
          {},
          make('ol', {}, ...(before > 0 ? [make('li', { class: 'more' }, `${before} before`)] : []), ...entries),
        ),
      );
    }),
  );
}

/** Says what a server does. */
function describe(state) {
  const { reign } = view.run.recording;
  if (!state.up) return 'down';
  if (state.paused) return 'paused';
  const where = `${reign} ${state.reign}`;
  return state.leads
    ? `leads ${where}`
    : state.follows
      ? `follows ${view.run.recording.nodes[state.follows]}, ${where}`
      : where;
}
