// Package shrink reduces a failing case to a smaller one that fails with the same violation, see [Shrink].
//
// A search repeats a list of named steps (steps.go) until none of them helps. Each step edits the best case so far, and
// keeps the edit if the run still fails. There are two searches (search.go). The one for cheap runs makes thousands of
// random tries. The one for expensive runs has a few hundred, and guesses from the failing run which parts matter
// (guesses.go). On cheap runs it ends sooner than the first, but leaves more faults and servers. Only the first
// goes on to look for a run with a complete explanation (explanation.go).
//
// A [Table] counts the tries and successes of each step. Add or remove a step only with a comparison of two tables.
package shrink
