package hunt

import (
	"fmt"
	"testing"
	"time"
)

func TestSlowStarterFollowsTheHeavyEntriesAndTakesTurnsWithThem(t *testing.T) {
	s := newTimeShares([]int{12, 10, 6, 1}, 1)
	s.startsSlowly[0] = true
	order := ""
	for range 7 {
		i, _ := s.next(0, func(int) bool { return true })
		s.charge(0, time.Second)
		order += fmt.Sprint(i)
	}
	if want := "1200101"; order != want {
		t.Errorf("the entries run in the order %s, want %s", order, want)
	}
}

func TestSecondWorkerJoinsASlowStartOnlyWithoutOtherWork(t *testing.T) {
	s := newTimeShares([]int{100, 1}, 3)
	s.startsSlowly[0] = true
	first, _ := s.next(0, func(int) bool { return true })
	second, _ := s.next(1, func(int) bool { return true })
	third, ok := s.next(2, func(i int) bool { return i == 0 })
	if first != 0 || second != 1 || third != 0 || !ok {
		t.Errorf("the workers get the entries %d, %d and %d (%v), want 0, 1 and 0", first, second, third, ok)
	}
}
