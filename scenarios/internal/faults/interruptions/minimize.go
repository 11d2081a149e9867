package interruptions

import (
	"slices"
	"time"
)

// Overtake is the shortest delay. It only lets the other goroutines go first, so no timer can be the cause.
const Overtake = time.Nanosecond

// halvings is the greatest number of tries to shorten a delay that cannot be removed.
const halvings = 8

// A Failure is a failing run that can be repeated with other interruptions.
type Failure interface {
	// Left returns the interruptions that have happened in the simplest failing run so far.
	Left() []Interruption
	// Try makes a run that allows only the listed interruptions. If it fails in the same way, it becomes the simplest.
	Try(list []Interruption) bool
	// Spent reports whether Try makes no more runs.
	Spent() bool
}

// Minimize removes the interruptions that f does not need, and shortens the remaining delays. A run has thousands of
// them but only a few places, so it first removes whole classes.
func Minimize(f Failure) {
	if len(f.Left()) == 0 || f.Try(nil) {
		return
	}
	removeChunks(f, func(i Interruption) bool { return i.Delay == 0 })
	removeChunks(f, Interruption.process)
	removeChunks(f, func(i Interruption) string { return i.Place })
	for !f.Spent() {
		before := len(f.Left())
		removeChunks(f, Interruption.identity)
		if len(f.Left()) == before {
			break
		}
	}
	keepOne(f)
	for n := 0; n < len(f.Left()) && !f.Spent(); n++ {
		shorten(f, n)
	}
}

// keepOne tries to replace three or more interruptions by one of them. A switch lets one random goroutine run, so
// several may be needed to reach the right one. The shortest delay at one of their points lets all goroutines run.
func keepOne(f Failure) {
	const least, most = 3, 12
	if len(f.Left()) < least || len(f.Left()) > most {
		return
	}
	for _, i := range slices.Backward(f.Left()) {
		i.Delay = max(i.Delay, Overtake)
		if !i.Timer && f.Try([]Interruption{i}) {
			return
		}
	}
}

// removeChunks is delta debugging on the classes of interruptions: it removes halves of them, then quarters, and so on.
// It begins with the latest, which often come after the cause.
func removeChunks[K comparable](f Failure, class func(Interruption) K) {
	numbers := numberClasses(f.Left(), class)
	for size := len(numbers); size > 1 && !f.Spent(); {
		size = (min(size, len(numbers)) + 1) / 2
		for end := len(numbers); end > 0 && len(numbers) > 1 && !f.Spent(); end = min(end-size, len(numbers)) {
			rest := slices.DeleteFunc(slices.Clone(f.Left()), func(i Interruption) bool {
				return end-size <= numbers[class(i)] && numbers[class(i)] < end
			})
			if f.Try(rest) {
				numbers = numberClasses(f.Left(), class)
			}
		}
	}
}

// numberClasses numbers the classes in the order of their first interruptions.
func numberClasses[K comparable](list []Interruption, class func(Interruption) K) map[K]int {
	numbers := map[K]int{}
	for _, i := range list {
		if _, ok := numbers[class(i)]; !ok {
			numbers[class(i)] = len(numbers)
		}
	}
	return numbers
}

// shorten shortens the delay with the index n by bisection.
func shorten(f Failure, n int) {
	try := func(d time.Duration) bool {
		list := slices.Clone(f.Left())
		list[n].Delay = d
		return f.Try(list)
	}
	count := len(f.Left())
	short := Overtake
	long := f.Left()[n].Delay
	if long <= short || try(short) {
		return
	}
	for i := 0; i < halvings && long-short > long/8 && len(f.Left()) == count; i++ {
		middle := Round((short + long) / 2)
		if try(middle) {
			long = middle
		} else {
			short = middle
		}
	}
}
