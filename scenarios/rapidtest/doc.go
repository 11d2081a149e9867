// Package rapidtest runs scenarios as property tests with pgregory.net/rapid, and as fuzz tests.
//
//	func TestStore(t *testing.T) { rapidtest.Check(t, table.Must("store/swarm")) }
//
//	func FuzzStore(f *testing.F) { rapidtest.Fuzz(f, table.Must("store/swarm")) }
//
// rapid or the fuzzer generates the runs. schism shrinks the first one that fails, saves it as a case, and prints the
// same message as [scenarios.Hunt].
//
// To test a property of your own, add it with Scenario.WithProperty. To choose the runs, compose a generator from
// [Case], [Schedule], [ScheduleOf], [Partition], [Fault] and [Workload], and pass it to [CheckCases].
//
// rapid prefers small numbers, which here would mean few and short faults. These generators therefore take only a seed
// from rapid, and draw from it evenly. rapid cannot shrink their values, so -rapid.shrinktime has no effect.
package rapidtest
