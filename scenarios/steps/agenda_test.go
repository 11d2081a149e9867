package steps

import (
	"slices"
	"testing"

	"schism/sim"
)

func TestAgendaAsksOneConditionOfEachTopic(t *testing.T) {
	var a agenda
	asked := 0
	for age := range 1000 {
		isMet := func() bool {
			asked++
			return false
		}
		answers := topic{"answer", sim.Client(age%2 + 1)}
		a.add(&task{age: age}, condition{deadline: sim.Never, isMet: isMet, topic: answers})
	}
	if k := a.next(0); k != nil || asked != 2 {
		t.Errorf("the next task is %v, after %d questions", k, asked)
	}
}

func TestAgendaResumesTheOldestTaskFirst(t *testing.T) {
	always := func() bool { return true }
	never := func() bool { return false }
	ended := &task{hasEnded: true}
	var a agenda
	for age, c := range []condition{
		0: {deadline: 9, isMet: never},
		1: {deadline: 5},
		2: {deadline: 9, isMet: always, topic: topic{name: "leader"}},
		3: {deadline: 4, isMet: never, topic: topic{name: "answer"}},
		4: {deadline: sim.Never, joins: ended},
		5: {deadline: 6},
		6: {deadline: 9, isMet: always},
		7: {deadline: 9, isMet: always, topic: topic{name: "leader"}},
	} {
		a.add(&task{age: age}, c)
	}
	a.release(ended.joiners)

	var ages []int
	for k := a.next(5); k != nil; k = a.next(5) {
		ages = append(ages, k.age)
		a.remove(k)
	}
	if want := []int{1, 2, 3, 4, 6, 7}; !slices.Equal(ages, want) || a.firstDeadline() != 6 {
		t.Errorf("the order is %v, want %v; the next deadline is %v", ages, want, a.firstDeadline())
	}
}
