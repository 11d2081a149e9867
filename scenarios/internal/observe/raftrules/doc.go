// Package raftrules checks the rules of Raft on the messages between servers. It never looks into a server, and it
// decodes nothing: a caller records plain events in a [Transcript], and calls [Transcript.Check] at the end of the run.
//
// A correct Raft must never break a rule, however it schedules its goroutines. So the rules assume only this:
//
//  1. A server handles a request at some time between its arrival and its reply. Only messages that the server has sent
//     before the arrival count against it. Every message that has arrived before the reply may excuse it.
//  2. A request may have been composed long before it is sent, or from the state of a later term.
//  3. A request that has arrived may have taken effect, even without a reply.
//  4. A crash can cut a step short, so the messages of that step count only if they arrive.
//  5. Only a granted vote or an acknowledgement of entries must survive a restart, and only if that reply arrives.
//     Candidates and leaders may send before they sync, and may take a step back after an error of the disk. A leader
//     must hold only the entries that it has declared committed.
//  6. A pre-vote is no vote, and shows nothing about the terms.
//  7. A success acknowledges the previous entry of its request, and the request's entries up to its match index, if it
//     has one. A success for a request without entries may justify a commit, but does not bind the follower, since some
//     followers accept any heartbeat. The same holds for every success without the premise [Acknowledgements].
//  8. The servers write the founding entries themselves. These are the logs of the first candidates.
//  9. A leader learns only from the replies to its requests which entries its followers have stored in its term. Any
//     server may know what a majority has stored in an earlier term.
//  10. A candidate's vote for itself counts only if it leads that term.
//
// Some variants of Raft are safe for reasons that no message shows, and can still break a rule. So the rules also
// assume that the servers follow the paper in the points that [schism/scenarios/programs.Raft] lists.
//
// No rule demands that a server accepts a request, since it may have reasons that no message shows. The rules see
// neither reads, nor the state machine, nor liveness.
package raftrules
