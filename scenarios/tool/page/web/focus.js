// The things that the text is about, which are highlighted. They have these names:
//
//   n2, c1, storage, leader   a node, or each leader
//   etcd: n2                  a server in one of two systems
//   log:green, index:3        the cells of the logs with that label, or at that index
//   entry:color = green       the cells with that entry
//   row:2, row:/lock          the rows of the data with that revision or key
//   events                    the watch events below the data
//   message:♥, sent:n2        the messages in flight with that sign, or from that server

import { player } from './player.js';
import { isUntouched, sentenceNow, view } from './state.js';

/** Reports whether the stage shows the instant of the current step. */
export function isOnStep() {
  const step = view.chapter?.steps[view.step];
  return step?.run === view.experiment && (step.at === view.t || player.gliding);
}

/** Reports whether a chapter asks for a prediction, so that the page must not show which side can commit. */
export const isPredicting = () => isOnStep() && Boolean(view.chapter?.steps[view.step].answers);

/** The time after which a sentence no longer describes the picture. */
const FADED = 0.5e9;

/** @type {string[]} */
let focused = [];

/** Takes the focus from the step, or else from the subjects and the entries of the latest sentences. */
export function findFocus() {
  if (isOnStep() && !player.gliding) {
    focused = view.chapter?.steps[view.step].focus.split(' ') ?? [];
    return;
  }
  const { at, beats } = sentenceNow();
  const isTold = view.t - at < FADED && !isUntouched();
  focused = (isTold ? beats : []).flatMap(({ text, label }) => {
    const subject = /^(?:The (?:session of )?)?([nc]\d|storage)/.exec(text)?.[1];
    const clients = text.match(/\bc\d/g) ?? [];
    return [label + (subject ?? ''), ...clients, `sent:${subject}`, `entry:${/“(.*?)”/.exec(text)?.[1]}`];
  });
}

/** Returns the class of a thing that has the given names. @param {...string} names */
export const markOf = (...names) => (names.some((name) => name && focused.includes(name)) ? 'marked' : '');
