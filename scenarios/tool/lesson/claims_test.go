package lesson

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/scenarios/tool/lesson/internal/film"
	"schism/sim"
)

// claims maps the beginning of each sentence of a grade to the statement that must be true while the page shows it.
// A request for a move claims that the move is possible and still to be made. nil marks the sentences without a claim
// about the stage.
var claims = map[string]func(v view) bool{
	// The solutions.
	`c(\d) could not (.*), but c(\d) could (.*)\.`: func(v view) bool {
		return v.succeeded(3, view.hasStranded) && v.someOp(func(op *film.Op) bool {
			return op.Client == v.node(1) && op.Text == v.words[2] && v.waited(op, func(v view) bool {
				return v.some(func(i int) bool {
					return v.isStranded(i) && v.runs(i) && !v.live(i) && v.with(op.Client, i)
				})
			})
		})
	},
	`n(\d) was elected in term (\d+) while n(\d) still led term (\d+)`: func(v view) bool {
		return v.leads(v.node(1)) && v.leads(v.node(3)) && v.number(2) > v.number(4) &&
			int(v.is(v.node(1)).Reign) == v.number(2) && int(v.is(v.node(3)).Reign) == v.number(4)
	},
	`“(.*)” was removed from every log, and was never confirmed to c(\d)`: func(v view) bool {
		return slices.ContainsFunc(v.Entries, func(e *film.Entry) bool {
			isHeld := func(i int) bool { return v.logged(i, func(other *film.Entry) bool { return other == e }) }
			return e.Text == v.words[1] && e.Op.Client == v.node(2) && !e.Op.Succeeded() && !v.some(isHeld)
		})
	},
	`(.*) had missed “color = green”, but the leader of that side, n(\d), has it`: func(v view) bool {
		side := v.side(v.node(2))
		isOutside := func(i int) bool { return v.isNamed(1, i) && !slices.Contains(side.Members, i) }
		return v.commits(v.node(2)) && len(side.Members) == 3 && !v.lacksGreen(v.node(2)) && !v.some(isOutside)
	},
	`n(\d) answered that .*, after “(.*)” was committed`: func(v view) bool {
		return v.isReplaced(v.node(1)) && v.committed(v.words[2]) < v.at
	},
	`c(\d)'s read had to wait`: func(v view) bool {
		return v.someOp(func(op *film.Op) bool {
			return op.Client == v.node(1) && op.Reads() && v.waited(op, func(v view) bool {
				return v.some(func(i int) bool { return v.isReplaced(i) && v.with(op.Client, i) && !v.live(i) })
			})
		})
	},
	`c2 read (.*), and after a sync (.*)\.`: func(v view) bool {
		return v.told("answers c2: "+v.words[1]) < v.at && v.told("That is stale") < v.at &&
			v.someOp(func(op *film.Op) bool {
				return op.Return == v.at && op.Work.Verb == cluster.GetSynced && op.Missed == nil
			})
	},
	`([\d |]+): no side had the quorum of (\d)`: func(v view) bool {
		var sizes []string
		for _, side := range v.net().Sides {
			sizes = append(sizes, fmt.Sprint(len(side.Members)))
		}
		isSplit := func(v view) bool { return v.allFrozen() && !v.some(v.large) }
		return strings.Join(sizes, " | ") == v.words[1] && v.side(0).Need == v.number(2) &&
			v.someOp(func(op *film.Op) bool { return !op.Reads() && v.waited(op, isSplit) })
	},
	`n(\d) led term (\d+) with a quorum, and stepped down for term (\d+) of n(\d)`: func(v view) bool {
		i, before := v.node(1), v.when(v.at-1)
		return before.leads(i) && before.live(i) && int(before.is(i).Reign) == v.number(2) && !v.leads(i) &&
			int(v.is(i).Reign) == v.number(3) && int(v.is(v.node(4)).Reign) >= v.number(3)
	},
	`n(\d) heard no quorum for a second|For a second, no server`: func(v view) bool {
		return v.always(v.at.Add(-time.Second), v.at, func(v view) bool {
			return v.allFrozen() && v.hasOneWayCuts() && (v.words[1] == "" || v.leads(v.node(1)))
		})
	},
	`.* was committed, but n\d became leader without it|Two different entries|That is a split-brain`: view.isBroken,
	`c(\d) got the lock with .*, and c(\d) with .*, before`: func(v view) bool {
		believes := func(client int) bool {
			return slices.ContainsFunc(v.Holdings, func(h film.Holding) bool {
				return h.Client == client && h.From <= v.at && v.at < h.Noticed
			})
		}
		return v.node(1) != v.node(2) && believes(v.node(1)) && believes(v.node(2))
	},
	`c(\d) could (.*) on a side of two, and the others cannot elect`: func(v view) bool {
		return v.side(0).Elect > 3 && v.succeeded(1, func(v view) bool {
			return !v.some(v.stopped) && v.count(func(i int) bool { return v.with(v.node(1), i) }) == 2
		})
	},
	`n(\d) leads the left side, and n1 and n5 have copied the delete`: func(v view) bool {
		isDelete := func(e *film.Entry) bool { return e.Text == "delete color" }
		return v.parts() > 1 && v.commits(v.node(1)) && v.net().SideOf(v.node(1)) == 0 &&
			v.logged(0, isDelete) && v.logged(4, isDelete)
	},
	`The side with the quorum continues.* Only a new write sets color again`: func(v view) bool {
		return !v.some(func(i int) bool {
			store, last := v.Stores[i].At(v.at), ""
			for _, id := range v.is(i).Log[:min(store.Applied, len(v.is(i).Log))] {
				if e := v.Entries[id]; e.Text == "delete color" {
					last = "no color"
				} else if last != "" && strings.HasPrefix(e.Text, "color = ") {
					last = e.Text
				}
			}
			return last != "" && store.Copy != last && store.Copy != film.NotApplied
		})
	},
	`(.*) have crashed, which leaves no quorum`: func(v view) bool {
		return v.names(1, func(i int) bool { return !v.is(i).Up() }) && strings.Count(v.words[1], "n") > 3 &&
			v.allFrozen()
	},
	`n(\d) failed, with (\d) of 4 votes`: func(v view) bool {
		return v.runs(v.node(1)) && v.is(v.node(1)).Role == film.Candidate && v.number(2) >= 3 &&
			len(v.is(v.node(1)).Votes) <= 5-v.number(2) &&
			v.always(v.at.Add(-100*time.Millisecond), v.at, view.isUndisturbed)
	},
	`This time n(\d) has committed green`: func(v view) bool {
		return v.committed("color = green") == v.at && v.leads(v.node(1))
	},
	`Revision (\d+) is gone, and the last read found`: func(v view) bool {
		return v.some(func(i int) bool { return v.Stores[i].At(v.at).Compacted > v.number(1) })
	},
	`c(\d) was refused at first, and now has the lock`: func(v view) bool {
		return v.told("refuses c"+v.words[1]+"'s request to take the lock") < v.at &&
			v.told("c"+v.words[1]+" gets the lock") <= v.at
	},
	`c(\d) could (.*) without the old leader`: func(v view) bool { return v.succeeded(1, view.hasStranded) },

	// The misses.
	`No delete is committed`: func(v view) bool {
		return v.committed("delete color") == film.Never
	},
	`n1 and n5 have the delete, but the cut is healed`:           func(v view) bool { return v.parts() == 1 },
	`n1 and n5 have the delete, but n5 is no longer on the left`: func(v view) bool { return v.net().SideOf(4) > 0 },
	`n1 and n5 have the delete, but the left side cannot`: func(v view) bool {
		return v.net().Sides[0].Status != film.CanCommit
	},
	`The cluster froze, but a cut or a pause helped`: func(v view) bool {
		return v.allFrozen() && v.count(func(i int) bool { return v.is(i).Up() }) >= 3
	},
	`n(\d) won`:                          func(v view) bool { return v.leads(v.node(1)) },
	`n(\d) was stopped by another fault`: func(v view) bool { return !v.leads(v.node(1)) },
	`Another fault has disturbed the election`: func(v view) bool {
		return !v.always(v.at.Add(-100*time.Millisecond), v.at, view.isUndisturbed)
	},
	`The others elected a leader first, so green is overwritten.*?(no other fault)?\.$`: func(v view) bool {
		return v.count(v.lacksGreen) == 5 && v.hasOnlyPartitions() == (v.words[1] == "")
	},
	`The history was compacted before`: func(v view) bool {
		return v.told("request to compact") <= v.at
	},
	`c(\d) was never refused, since c1's session had expired`: func(v view) bool {
		return v.expiry() <= v.at && v.told("refuses c"+v.words[1]+"'s request to take the lock") > v.at
	},

	// The hints about the leader and the sides.
	`The leader n(\d) must keep running`: func(v view) bool { return v.hasLed(v.node(1)) && v.stopped(v.node(1)) },
	`The last leader has`:                func(v view) bool { return !v.some(v.commits) },
	`The leader is on the larger side|The leader n\d is not cut off`: func(v view) bool {
		return v.some(func(i int) bool { return v.leads(i) && !v.small(i) })
	},
	`Drag the leader aside`:                   func(v view) bool { return v.parts() == 1 && v.some(v.leads) },
	`The other servers have no quorum either`: func(v view) bool { return v.allFrozen() },
	`Drag a client to the side with the quorum`: func(v view) bool {
		return v.some(func(i int) bool { return v.live(i) && !v.hasClient(i) })
	},
	`Drag a client to the leader's side`: func(v view) bool {
		return v.some(func(i int) bool { return v.hasLed(i) && !v.hasClient(i) })
	},
	`Click the client on the smaller side`: func(v view) bool {
		return v.some(func(i int) bool { return v.isStranded(i) && v.runs(i) && v.hasClient(i) })
	},
	`Now let the client on the other side write|No new leader has committed that write`: func(v view) bool {
		return v.hasStranded() && v.hasLargeQuorum()
	},
	`Let the client on the leader's side write`:                            view.hasSmallLeader,
	`Now let the client on the small side|That write has not committed on`: view.hasSmallLeader,
	`The leader has stepped down|The old leader must still believe`: func(v view) bool {
		return v.some(func(i int) bool { return v.isStranded(i) && !v.leads(i) })
	},
	`The leader reaches no other server`: func(v view) bool {
		return v.some(func(i int) bool { return v.leads(i) && v.net().Reach[i] == 1 })
	},
	`A commit (?:still )?needs (\d) copies`: func(v view) bool {
		return v.side(0).Need == v.number(1) && v.number(1) > 2
	},
	`These quorums allow a split-brain`: func(v view) bool { return v.side(0).Need+v.side(0).Elect <= 5 },
	`Drag the leader and one other|Drag one follower aside|Give each side two|Drag servers aside`: func(v view) bool {
		return v.parts() == 1
	},
	`The old leader was down`: func(v view) bool {
		isAlone := func(v view) bool { return v.count(v.leads) < 2 }
		end := v.when(v.End)
		return end.some(func(i int) bool { return end.hasLed(i) && end.is(i).Reign > 1 }) && v.always(0, v.End, isAlone)
	},
	`No other side can elect`: func(v view) bool {
		canElect := func(i int) bool { return v.live(i) && !slices.ContainsFunc(v.side(i).Members, v.hasLed) }
		return v.parts() > 1 && !v.some(canElect)
	},

	// The hints about entries.
	`The write is still in the log of (.*)\. A server`: func(v view) bool {
		return !v.some(func(i int) bool { return v.isNamed(1, i) && !v.hasUndecided(i) })
	},
	`No new leader takes over`:                func(v view) bool { return !v.when(v.End).hasSuccessor() },
	`The others have a new leader`:            view.hasSuccessor,
	`Play until the others have a new leader`: func(v view) bool { return v.when(v.End).hasSuccessor() },
	`No write was left in a log|That write does not stay`: func(v view) bool {
		end := v.when(v.End)
		return !end.some(end.hasUndecided)
	},
	`The write has not reached the leader, since c(\d) was connected to n(\d)`: func(v view) bool {
		return v.someOp(func(op *film.Op) bool {
			isOwn := func(e *film.Entry) bool { return e.Op == op }
			return op.Client == v.node(1) && v.Connections[op.Client].At(op.Call) == v.node(2) &&
				!v.some(func(i int) bool { return v.isStranded(i) && v.logged(i, isOwn) })
		})
	},
	`c(\d) is connected to n(\d)`: func(v view) bool {
		return v.Connections[v.node(1)].At(v.at) == v.node(2) && !v.with(v.node(1), v.node(2))
	},
	`No server lacks the write`: func(v view) bool { return !v.some(v.lacksGreen) },
	`The side of n(\d) has more than three`: func(v view) bool {
		return v.lacksGreen(v.node(1)) && len(v.side(v.node(1)).Members) > 3 && !v.some(v.stopped)
	},
	`The side of n(\d) cannot commit`: func(v view) bool { return v.side(v.node(1)).Status != film.CanCommit },
	`Choose three running servers(.*)`: func(v view) bool {
		return v.names(1, v.lacksGreen) && !v.some(func(i int) bool { return v.lacksGreen(i) && v.large(i) })
	},
	`Green is not committed in this run`: func(v view) bool { return v.committed("color = green") == film.Never },
	`Step to the commit of green|Green is not committed yet`: func(v view) bool {
		return v.at < v.committed("color = green") && v.committed("color = green") <= v.End
	},
	`Green is committed`: func(v view) bool {
		isNew := func(e *film.Entry) bool { return e.Reign == 3 }
		return v.committed("color = green") <= v.at && v.count(func(i int) bool { return !v.logged(i, isNew) }) >= 3
	},
	`Too late: three servers have a newer entry`: func(v view) bool {
		return v.count(func(i int) bool { return v.logged(i, func(e *film.Entry) bool { return e.Reign > 2 }) }) >= 3
	},
	`The committed logs still agree`: func(v view) bool { return v.Checks[film.StateMachineSafety].Broken > v.at },

	// The hints about reads.
	`(?:That read does not count. )?Play until “(.*)” is committed`: func(v view) bool {
		end := v.when(v.End)
		return end.some(end.isReplaced) && slices.ContainsFunc(v.Entries, func(e *film.Entry) bool {
			return e.Text == v.words[1] && v.at < e.Committed && e.Committed <= v.End
		})
	},
	`(?:That read does not count. )?Now let the client on the old leader's side read`: func(v view) bool {
		return v.some(func(i int) bool { return v.isReplaced(i) && v.hasClient(i) })
	},
	`Now let c2 sync and read`: func(v view) bool { return v.told("That is stale") <= v.End },
	`The sync has no answer|c\d gets no answer`: func(v view) bool {
		return v.someOp(func(op *film.Op) bool { return op.Outcome != sim.OK })
	},
	`c2 has lost its server`: func(v view) bool {
		server := v.Connections[1].At(v.at)
		return server == film.None || !v.with(1, server)
	},
	`c2's server n(\d) must run, and follow`: func(v view) bool {
		i := v.node(1)
		return v.Connections[1].At(v.at) == i && (v.stopped(i) || v.leads(i) || v.side(i).Status != film.CanCommit)
	},
	`Delay the messages to n(\d), the server that c2 is connected to`: func(v view) bool {
		return v.Connections[1].At(v.at) == v.node(1) && !v.isDelayed(v.node(1))
	},
	`n(\d) now lags`: func(v view) bool {
		return v.Connections[1].At(v.at) == v.node(1) && v.isDelayed(v.node(1)) && v.canAsk(0)
	},
	`That read was fresh`: func(v view) bool {
		return v.someOp(func(op *film.Op) bool {
			return op.Client == 1 && op.Reads() && op.Succeeded() && op.Missed == nil
		})
	},
	`Now let c2 read, right after`: func(v view) bool { return v.isDelayed(v.Connections[1].At(v.at)) },

	// The hints about partitions and other faults.
	`That takes more than one cut`: func(v view) bool { return v.parts() > 2 },
	`c(\d) reaches no server`:      func(v view) bool { return v.net().Homes[v.node(1)] == film.None },
	`Now let a client write`:       view.allFrozen,
	`The partition alone must`: func(v view) bool {
		return v.some(v.stopped) || v.some(v.large) && v.allFrozen()
	},
	`One side is still large`:      func(v view) bool { return v.parts() > 1 && v.some(v.live) },
	`A follower's term has passed`: view.isOutgrown,
	`Play until there is a leader`: func(v view) bool { return !v.some(v.commits) && v.when(v.End).isOutgrown() },
	`Play until the term of a cut-off`: func(v view) bool {
		return v.parts() > 1 && v.some(v.commits) && v.when(v.End).isOutgrown()
	},
	`A leader without a quorum is not`: view.hasStranded,
	`The cut-off follower must keep running`: func(v view) bool {
		end := v.when(v.End)
		return v.parts() > 1 && (v.some(v.stopped) || !end.some(end.commits))
	},
	`No cut-off follower has deposed`: func(v view) bool { return v.parts() == 1 },
	`Click the leader, and choose`:    func(v view) bool { return len(v.net().Links) == 0 },
	`The others elect a leader once`:  func(v view) bool { return !v.some(v.commits) },
	`The leader still hears a quorum`: func(v view) bool { return v.some(v.commits) },
	`This task needs only cuts in one direction\.`: func(v view) bool {
		isCutOff := func(i int) bool { return v.some(func(j int) bool { return v.isCutBothWays(i, j) }) }
		return !v.hasOneWayCuts() && !v.some(v.stopped) && !v.some(isCutOff)
	},
	`This task needs only cuts in one direction, but n(\d) and n(\d)`: func(v view) bool {
		return v.isCutBothWays(v.node(1), v.node(2))
	},
	`This task needs no crash or pause, so let (.*) run`: func(v view) bool { return v.names(1, v.stopped) },
	`A single server is no quorum`: func(v view) bool {
		return v.some(func(i int) bool { return len(v.side(i).Members) == 1 && !v.live(i) })
	},
	`A half is frozen`:                func(v view) bool { return v.parts() == 2 && v.count(v.live) < 4 },
	`Now let the old leader's client`: func(v view) bool { return v.parts() == 2 && v.count(v.live) == 4 },
	`n(\d) does not run`:              func(v view) bool { return v.stopped(v.node(1)) },
	`The side of n(\d) has no quorum`: func(v view) bool { return !v.live(v.node(1)) },
	`n1 and n5 are apart`:             func(v view) bool { return v.net().SideOf(0) != v.net().SideOf(4) },
	`A fault of the links keeps`:      func(v view) bool { return len(v.net().Links) > 0 },
	`This task needs only crashes`: func(v view) bool {
		return len(v.net().Links) > 0 || v.some(func(i int) bool { return v.is(i).Paused })
	},
	`Click a server, and press “Crash”`: func(v view) bool { return !v.some(v.stopped) },
	`The (\d) servers that still run are a quorum`: func(v view) bool {
		return v.count(v.runs) == v.number(1) && v.live(0)
	},
	`The others elected a leader first\. Try.*?(no other fault)?\.$`: func(v view) bool {
		return v.some(func(i int) bool { return v.commits(i) && v.is(i).Reign > 1 }) &&
			v.hasOnlyPartitions() == (v.words[1] == "")
	},
	`Press “heal”`: func(v view) bool { return v.parts() > 1 },
	`Another fault keeps green`: func(v view) bool {
		return v.some(v.stopped) || len(v.net().Links) > 0
	},
	`c(\d)'s side has no quorum`: func(v view) bool {
		return !v.canAsk(v.node(1)) && v.hasLargeQuorum()
	},
	`Play until both systems have a new leader`: func(v view) bool { return !v.some(v.commits) && v.some(v.live) },
	`Now click c(\d), and let it write`:         func(v view) bool { return v.canAsk(v.node(1)) && v.some(v.commits) },

	// The hints about the lock.
	`No side has a quorum`:                  view.allFrozen,
	`c1 is still on the side of the quorum`: func(v view) bool { return v.canAsk(0) && v.parts() > 1 },
	`c1 keeps its session alive`:            func(v view) bool { return v.expiry() == film.Never },
	`Drag c2 to the side with the quorum`:   func(v view) bool { return !v.canAsk(1) && v.some(v.live) },
	`Play until c1's session has expired`:   func(v view) bool { return v.at < v.expiry() && v.expiry() <= v.End },
	`Now let c2 take the lock`:              func(v view) bool { return v.expiry() <= v.at && v.canAsk(1) },
	`c1 learnt of the expiry first`:         func(v view) bool { return v.told("c1 reconnects and learns") <= v.at },
	`Click c2, and choose “Take the lock”`:  func(v view) bool { return v.canAsk(1) },

	`The others elect a new leader only if|Click a follower, and press|Click c2, and choose “Read at`: nil,
	`Now choose “Compact|Now read at revision|Now read the current value`:                             nil,
}

// claimForms holds the compiled keys of claims.
var claimForms = func() map[string]*regexp.Regexp {
	forms := map[string]*regexp.Regexp{}
	for key := range claims {
		forms[key] = regexp.MustCompile("^(?:" + key + ")")
	}
	return forms
}()

// checkSentence returns an error unless a sentence has one claim, which is true during a period.
func checkSentence(f *film.Film, text string, from, to sim.Time) error {
	if !strings.HasSuffix(text, ".") && !strings.HasSuffix(text, "?") || strings.Contains(text, "%!") {
		return fmt.Errorf("no sentence: %s", text)
	}
	matches := 0
	for key, form := range claimForms {
		words := form.FindStringSubmatch(text)
		if words == nil {
			continue
		}
		matches++
		if holds := claims[key]; holds != nil && !(view{f, from, words}).always(from, to, holds) {
			return fmt.Errorf("false between %v and %v: %s", from, to, text)
		}
	}
	if matches != 1 {
		return fmt.Errorf("%d claims for: %s", matches, text)
	}
	return nil
}

// checkGrade checks each sentence that the page shows from the last move of an attempt on.
func checkGrade(t *testing.T, c *Challenge, moves string) {
	t.Helper()
	x := c.Start.with(movesOf(moves)...)
	for _, f := range filmsOf(t, x) {
		g := c.grade(&x, f)
		var wrong []error
		if g.Solved || g.Missed {
			wrong = append(wrong, checkSentence(f, g.Text, g.At, g.At))
		} else if len(g.Hints) == 0 {
			wrong = append(wrong, fmt.Errorf("no hints: %s", g.Text))
		}
		if g.Solved && c.Name == "split-brain" { // this answer describes the rest of the run
			wrong = append(wrong, checkSentence(f, c.Why, g.At, f.End))
		}
		for i, hint := range g.Hints {
			until := f.End
			if i+1 < len(g.Hints) {
				until = g.Hints[i+1].At - 1
			}
			wrong = append(wrong, checkSentence(f, hint.Is, hint.At, until))
		}
		if err := errors.Join(wrong...); err != nil {
			t.Errorf("%s in %s, %q: %v", c.Name, f.Name, moves, err)
		} else if g.Solved {
			t.Logf("%s, %q: %s", c.Name, moves, g.Text)
		}
	}
}

// filmsOf runs an experiment with each of its protocols.
func filmsOf(t *testing.T, x Experiment) []*film.Film {
	t.Helper()
	films, err := (&step{Run: x}).films()
	if err != nil {
		t.Fatalf("%v: %+v", err, x)
	}
	return films
}
