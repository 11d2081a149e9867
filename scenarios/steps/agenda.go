package steps

import (
	"cmp"
	"slices"

	"schism/sim"
)

// condition is the end of a wait. It holds at the deadline, or earlier once isMet returns true, or once the task joins
// has ended. isMet and joins may be nil.
type condition struct {
	deadline sim.Time
	isMet    func() bool
	joins    *task

	// topic and rank spare the agenda most calls of isMet. Among the conditions with one topic, isMet must hold for
	// those of the lowest rank if it holds for any. For example, all waits for a leader end together, and a client
	// answers its calls in order. The zero topic promises nothing.
	topic topic
	rank  int
}

// topic is the subject of a condition, such as the answers of one client.
type topic struct {
	name string
	node sim.NodeID
}

func (c *condition) holds(now sim.Time) bool {
	return now >= c.deadline || c.joins != nil && c.joins.hasEnded || c.isMet != nil && c.isMet()
}

// agenda holds the waiting tasks of a run. It is asked after each event, so the cost of that must not grow with their
// number.
//
// A task is either in due, or in timed. One in timed whose condition has isMet is also in the queue of its topic.
type agenda struct {
	// due lists the tasks whose wait has ended for good, by age.
	due []*task
	// timed lists the others, by their deadlines.
	timed  []*task
	queues []*queue
}

// queue lists the tasks that wait for one topic, by rank.
type queue struct {
	topic topic
	tasks []*task
}

// add lets a task wait for a condition that does not hold yet.
func (a *agenda) add(k *task, c condition) {
	k.waitsFor = c
	a.timed = insert(a.timed, k, byDeadline)
	if c.joins != nil {
		c.joins.joiners = append(c.joins.joiners, k)
	}
	if c.isMet != nil {
		q := a.queueOf(c.topic)
		q.tasks = insert(q.tasks, k, byRank)
	}
}

func (a *agenda) queueOf(t topic) *queue {
	i := slices.IndexFunc(a.queues, func(q *queue) bool { return q.topic == t })
	if i < 0 {
		i = len(a.queues)
		a.queues = append(a.queues, &queue{topic: t})
	}
	return a.queues[i]
}

// remove removes a waiting task.
func (a *agenda) remove(k *task) {
	a.due = remove(a.due, k, byAge)
	a.timed = remove(a.timed, k, byDeadline)
	if k.waitsFor.isMet != nil {
		q := a.queueOf(k.waitsFor.topic)
		q.tasks = remove(q.tasks, k, byRank)
	}
}

// release ends the waits of the given tasks.
func (a *agenda) release(tasks []*task) {
	for _, k := range tasks {
		a.remove(k)
		a.due = insert(a.due, k, byAge)
	}
}

// next returns the oldest task whose wait is over, or nil. Of the tasks with one topic, it considers only the first.
func (a *agenda) next(now sim.Time) (oldest *task) {
	for a.firstDeadline() <= now {
		a.release([]*task{a.timed[0]})
	}
	if len(a.due) > 0 {
		oldest = a.due[0]
	}

	for _, q := range a.queues {
		candidates := q.tasks
		if q.topic != (topic{}) {
			candidates = q.tasks[:min(1, len(q.tasks))]
		}
		for _, k := range candidates {
			if (oldest == nil || k.age < oldest.age) && k.waitsFor.isMet() {
				oldest = k
			}
		}
	}
	return oldest
}

// firstDeadline returns the time at which the next wait ends at the latest, or sim.Never.
func (a *agenda) firstDeadline() sim.Time {
	if len(a.timed) == 0 {
		return sim.Never
	}
	return a.timed[0].waitsFor.deadline
}

func byAge(a, b *task) int { return cmp.Compare(a.age, b.age) }

func byRank(a, b *task) int {
	return cmp.Or(cmp.Compare(a.waitsFor.rank, b.waitsFor.rank), byAge(a, b))
}

func byDeadline(a, b *task) int {
	return cmp.Or(cmp.Compare(a.waitsFor.deadline, b.waitsFor.deadline), byAge(a, b))
}

// insert adds a task to a sorted list.
func insert(list []*task, k *task, order func(a, b *task) int) []*task {
	i, _ := slices.BinarySearchFunc(list, k, order)
	return slices.Insert(list, i, k)
}

// remove removes a task from a sorted list, if it is there. For the first task, it moves no other.
func remove(list []*task, k *task, order func(a, b *task) int) []*task {
	switch i, isThere := slices.BinarySearchFunc(list, k, order); {
	case !isThere:
		return list
	case i == 0:
		return list[1:]
	default:
		return slices.Delete(list, i, i+1)
	}
}
