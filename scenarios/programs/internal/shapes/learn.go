package shapes

import (
	"cmp"
	"regexp"
	"slices"

	"schism/checker/model"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// NamesAbsence matches the words by which a reply says that there is no value.
var NamesAbsence = regexp.MustCompile(`(?i)not.?found|no.?such|n[o']t.?exist|empty|miss|absent|\bnil\b`)

// Calm is a run without faults, in which the default rules have decided the outcomes.
type Calm struct {
	// Model is the model of the workload. It is "" if only the errors can be learned, as for client programs.
	Model    string
	Attempts []node.Attempt
	// IsInvalidWithout reports whether the history has a violation if the operations that have returned at the given
	// events have failed.
	IsInvalidWithout func(events []uint64) bool
}

// exchange is an attempt of a calm run that has got a reply.
type exchange struct {
	*node.Attempt
	request model.Request
	shape   string
	// isSteady is set if an update had succeeded before. Until then the cluster may have had no leader.
	isSteady bool
}

// learner collects the evidence of a calm run.
type learner struct {
	Calm
	set       *Set
	exchanges []exchange
	// read holds the unique values that reads have returned, and serves the servers that have returned data.
	read   map[string]bool
	serves map[sim.NodeID]bool
	// isDone holds the updates with a proven acknowledgement, by their indexes in exchanges.
	isDone map[int]bool
}

// Learn returns the shapes whose meaning a calm run has shown.
func Learn(calm Calm) *Set {
	l := &learner{Calm: calm, set: &Set{KnowsFrames: true}, read: map[string]bool{},
		serves: map[sim.NodeID]bool{}, isDone: map[int]bool{}}
	l.collect()
	l.set.HasValues = len(l.serves) > 0
	if l.set.HasValues || l.Model == "mutex" { // otherwise a request is wrong, which the trial run explains
		l.learnUpdates()
	}
	l.markSteady()
	if l.set.HasValues {
		l.learnReads()
		l.learnFrames()
		l.learnGarbled()
	}
	l.learnErrors()
	l.learnRefused()

	s := l.set
	for _, list := range [][]string{s.Dropped, s.Absent, s.Ambiguous, s.Errors, s.Refusals, s.Garbled} {
		slices.Sort(list)
	}
	return s
}

// add adds a shape to a list that lacks it.
func add(list *[]string, shape string) {
	if !slices.Contains(*list, shape) {
		*list = append(*list, shape)
	}
}

// addFor adds a shape to the sorted list of an operation.
func addFor(lists *map[string][]string, operation, shape string) {
	if *lists == nil {
		*lists = map[string][]string{}
	}
	list := (*lists)[operation]
	add(&list, shape)
	slices.Sort(list)
	(*lists)[operation] = list
}

// collect fills in exchanges, read and serves.
func (l *learner) collect() {
	var shapes []string
	for i := range l.Attempts {
		a := &l.Attempts[i]
		if !a.IsAnswered || a.Outcome == sim.Failed {
			continue
		}
		x := exchange{Attempt: a, request: requestOf(a.Op)}
		l.exchanges = append(l.exchanges, x)
		if !l.hasData(x) {
			shapes = append(shapes, Of(cmp.Or(a.Reply, a.Problem)))
			continue
		}
		shapes = append(shapes, "")
		l.serves[a.Server] = true
		out := replyOf(a)
		for _, value := range append(slices.Clip(out.Values), out.Value) {
			for _, unique := range uniqueValue.FindAllString(value, -1) {
				l.read[unique] = true
			}
		}
	}
	generalize(shapes)
	for i, shape := range shapes {
		l.exchanges[i].shape = shape
	}
}

func (l *learner) hasData(x exchange) bool {
	return l.Model != "" && asksForValue(x.request) && x.Outcome == sim.OK &&
		contentOf(l.Model, replyOf(x.Attempt)) == data
}

// looksDone reports whether x is an update that the default rules take as answered, whose shape must prove that. The
// results of a dequeue or a transaction show by themselves that they are an answer.
func (x exchange) looksDone() bool {
	return x.Outcome == sim.OK && !asksForValue(x.request) && x.request.Do != "txn"
}

// value returns the unique value that a read must return after the update x, or "".
func (x exchange) value() string {
	if replyOf(x.Attempt).No {
		return ""
	}
	return uniqueValue.FindString(x.request.Value)
}

// minDropped is the number of updates with one reply from which chance does not explain that no read has seen any.
const minDropped = 6

// learnUpdates sets Done and Dropped.
func (l *learner) learnUpdates() {
	isProven := map[string]bool{}
	unread := map[string]int{}
	for _, x := range l.exchanges {
		switch value := x.value(); {
		case !x.looksDone() || value == "":
		case l.read[value]:
			isProven[x.shape] = true
		default:
			unread[x.shape]++
		}
	}
	for _, x := range l.exchanges {
		if x.looksDone() && !isProven[x.shape] && unread[x.shape] >= minDropped {
			add(&l.set.Dropped, x.shape)
		}
	}
	l.dropByJudge(isProven)
	for i, x := range l.exchanges {
		if !x.looksDone() || slices.Contains(l.set.Dropped, x.shape) || x.value() != "" && !isProven[x.shape] {
			continue
		}
		l.isDone[i] = true
		addFor(&l.set.Done, x.request.Do, x.shape)
	}
}

// dropByJudge finds a dropped update that has no value to read back, such as an addition to a counter. Its reply is
// the one without which the history of the calm run is no longer invalid.
func (l *learner) dropByJudge(isProven map[string]bool) {
	var dropped []uint64
	var shapes []string
	events := map[string][]uint64{}
	for _, x := range l.exchanges {
		switch {
		case x.Outcome == sim.OK && asksForValue(x.request) && contentOf(l.Model, replyOf(x.Attempt)) == text:
			dropped = append(dropped, x.Seq) // an error that counts as a value would keep every history invalid
		case !x.looksDone():
		case slices.Contains(l.set.Dropped, x.shape):
			dropped = append(dropped, x.Seq)
		default:
			add(&shapes, x.shape)
			events[x.shape] = append(events[x.shape], x.Seq)
		}
	}
	candidates := slices.DeleteFunc(slices.Clone(shapes), func(shape string) bool { return isProven[shape] })
	if len(shapes) < 2 || len(candidates) == 0 || l.IsInvalidWithout == nil || !l.IsInvalidWithout(dropped) {
		return
	}
	for _, shape := range candidates {
		if !l.IsInvalidWithout(slices.Concat(dropped, events[shape])) {
			add(&l.set.Dropped, shape)
			return
		}
	}
}

// acknowledges reports whether the exchange with the index i is an update that has succeeded.
func (l *learner) acknowledges(i int) bool {
	x := l.exchanges[i]
	return l.isDone[i] || x.Outcome == sim.OK && isUpdate(x.request) && (l.set.Done == nil || l.hasData(x))
}

func (l *learner) markSteady() {
	isSteady := false
	for i := range l.exchanges {
		l.exchanges[i].isSteady = isSteady
		isSteady = isSteady || l.acknowledges(i)
	}
}

// learnReads sets Absent and Ambiguous, and adds the texts with which servers that serve no reads answer to Errors.
func (l *learner) learnReads() {
	// values counts those of each key, as far as the replies so far show.
	values := map[string]int{}
	isUpdated := map[string]bool{}
	hasServed := map[sim.NodeID]bool{}
	looksUp := l.serversThatLookUp()
	var ofOthers []string
	for i, x := range l.exchanges {
		key := x.request.Key
		isEmpty := x.Outcome == sim.OK && contentOf(l.Model, replyOf(x.Attempt)) == empty
		hasNoValue := hasServed[x.Server] && (key == Unwritten || isUpdated[key] && values[key] <= 0)
		switch {
		case l.isDone[i] && x.request.Do == "delete":
			values[key] = 0
		case l.isDone[i]:
			values[key]++
			isUpdated[key] = true
		case !asksForValue(x.request):
		case l.hasData(x):
			hasServed[x.Server] = true
			if x.request.Do == "dequeue" {
				values[key]--
			}
		case l.serves[x.Server] && (isEmpty || hasNoValue && NamesAbsence.MatchString(x.shape)):
			add(&l.set.Absent, x.shape)
		case hasNoValue:
			add(&l.set.Ambiguous, x.shape)
		case x.Outcome == sim.OK && !isEmpty && (!x.isSteady || !l.serves[x.Server] && !looksUp[x.Server]):
			add(&l.set.Errors, x.shape)
		case isEmpty && key == Unwritten && slices.Contains(ofOthers, x.shape) && !has(l.set.Absent, x.shape):
			add(&l.set.Ambiguous, x.shape) // the server says so whether or not there is a value
		}
		if asksForValue(x.request) && !l.serves[x.Server] && values[key] > 0 {
			add(&ofOthers, x.shape)
		}
	}
	// A reply does not prove absence if a server that never has data gives it for a key with a value.
	for _, shape := range ofOthers {
		if at := slices.Index(l.set.Absent, shape); at >= 0 {
			l.set.Absent = slices.Delete(l.set.Absent, at, at+1)
			add(&l.set.Ambiguous, shape)
		}
	}
	l.set.Errors = slices.DeleteFunc(l.set.Errors, func(shape string) bool {
		isAbsence := slices.Contains(l.set.Absent, shape) || slices.Contains(l.set.Ambiguous, shape)
		return isAbsence && !slices.Contains(ofOthers, shape)
	})
}

// serversThatLookUp returns those that have found no value for the key Unwritten. If such a server has other words for
// keys with a value, these are more likely a wrong value than a refusal.
func (l *learner) serversThatLookUp() map[sim.NodeID]bool {
	servers := map[sim.NodeID]bool{}
	for _, x := range l.exchanges {
		if x.request.Key == Unwritten && x.Outcome == sim.OK && contentOf(l.Model, replyOf(x.Attempt)) == empty {
			servers[x.Server] = true
		}
	}
	return servers
}

// learnErrors adds to Errors, and sets Refusals.
func (l *learner) learnErrors() {
	acknowledges := map[sim.NodeID]bool{}
	for i, x := range l.exchanges {
		acknowledges[x.Server] = acknowledges[x.Server] || l.acknowledges(i)
	}
	var open []string
	for _, x := range l.exchanges {
		isAbsence := asksForValue(x.request) && l.serves[x.Server] &&
			(slices.Contains(l.set.Absent, x.shape) || slices.Contains(l.set.Ambiguous, x.shape))
		if x.Outcome != sim.Unknown || !x.isSteady || isAbsence {
			continue
		}
		add(&l.set.Errors, x.shape)
		switch {
		case !isUpdate(x.request):
		case acknowledges[x.Server] || x.Noncommittal || l.read[x.value()]:
			add(&open, x.shape)
		default:
			add(&l.set.Refusals, x.shape)
		}
	}
	l.set.Refusals = slices.DeleteFunc(l.set.Refusals, func(shape string) bool { return slices.Contains(open, shape) })
}
