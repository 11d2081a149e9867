package programio

// HushedWrite is the notice of a run in which a hushed statement would have written to a file. A program may store its
// data through a logger, so such a run says nothing about today's code.
const HushedWrite = "a new log statement writes to a file; in this run, its output goes to the timeline instead"
