// The technical terms. Within the chapters, the page uses a term only from the step that has it between asterisks.

import { catalog } from './catalog.js';
import { view } from './state.js';

/**
 * Each term, with the pattern of its uses, and plain words for the phrases of the engine that have it.
 * @type {Record<string, [RegExp, ...[RegExp, string][]]>}
 */
const TERMS = {
  partition: [/partition/i, [/is partitioned/, 'is cut']],
  'split-brain': [/split-brain/i],
  linearizable: [/linearizab/i, [/Linearizability/, 'A guarantee']],
  stale: [/stale/, [/, stale/, '']],
  log: [/\blogs?\b/i, [/in no log/, 'on no server'], [/ and reads its log from disk| from its log/, '']],
  index: [/\bindex/],
  quorum: [/quorum/],
  heartbeats: [/heartbeat/i],
  'election timeout': [/timeout/],
  candidate: [/candidate/, [/^candidate$/, 'seeks a leader']],
  term: [/\bterms?\b/, [/learns of term \d+/, 'learns of a newer election'], [/,? term \d+|^t\d+, /, '']],
  'election safety': [/Election safety/, [/Election safety/, 'A guarantee']],
  'no-op': [/no-op/, [/no-op/, 'elected']],
  'leader completeness': [/Leader completeness/, [/Leader completeness/, 'A guarantee']],
  'basic raft': [/basic Raft/i],
  'pre-vote': [/pre-vote/, [/wins the pre-vote/, 'has no leader']],
  'commit index': [/commit index/i],
  'state machine safety': [/State machine safety/, [/State machine safety/, 'A guarantee']],
  revision: [/revision/, [/ \(revision \d+\)|, revision \d+/, '']],
  compaction: [/compact/i],
  watch: [/\bwatch/i],
  lease: [/\blease|as a worker/],
  'fencing token': [/token|storage/],
  serializable: [/serializable/i],
};

const allSteps = catalog.chapters.flatMap((chapter) => chapter.steps);

/** The place in allSteps of the step that teaches each term. */
const taughtAt = new Map(
  Object.keys(TERMS).map((term) => [term, allSteps.findIndex(({ text }) => text.toLowerCase().includes(`*${term}*`))]),
);

/**
 * Reports whether the page may use a term. The opening teaches one, and free play and the challenges use all.
 * @param {string} term
 */
export function isTaught(term) {
  if (view.opening) return term === 'quorum';
  return !view.chapter || allSteps.indexOf(view.chapter.steps[view.step]) >= (taughtAt.get(term) ?? 0);
}

/** Returns a text without untaught terms. A sentence that has no plain form is left out. @param {string} text */
export function plain(text) {
  const untaught = Object.keys(TERMS).flatMap((term) => (isTaught(term) ? [] : [TERMS[term]]));
  for (const [phrase, words] of untaught.flatMap(([, ...forms]) => forms)) {
    text = text.replace(new RegExp(phrase, 'g'), words);
  }
  return text
    .split(/(?<=\.) /)
    .filter((sentence) => !untaught.some(([use]) => use.test(sentence)))
    .join(' ');
}
