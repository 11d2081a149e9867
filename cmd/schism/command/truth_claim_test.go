package command_test

import (
	"regexp"
	"slices"
	"strings"

	"schism/cmd/schism/command/testdata/truth"
	"schism/scenarios/services"
)

var (
	claimsInSentence = regexp.MustCompile(`checked the [^:]*`)
	crashCaveat      = regexp.MustCompile(`; writes lost in [^;]*a crash( or a disk error)? go unnoticed`)
	claimClause      = regexp.MustCompile(`; checked the claim ([\w-]+)(?: \(([^)]*)\))? (without faults|under [^;:]*)`)
)

// classNames holds the names of the classes in the sentence of a verdict.
var classNames = map[services.Class]string{services.NoFaults: "without faults", services.Network: "network faults",
	services.Pauses: "pauses", services.Crashes: "crashes", services.PowerLosses: "power losses",
	services.DiskErrors: "disk errors"}

// checkClaim checks the sentence of a whole hunt. It must name the claim of the test for each class that it lists, and
// list no class that is harsher than the schedules. A pass must name a claim, and admit that it has had no crash.
func (e *examination) checkClaim(text string, o outcome) {
	harshest := services.NoFaults
	for _, f := range e.runs {
		harshest = max(harshest, f.harshest)
	}
	hasExit := slices.ContainsFunc(e.runs, func(f *facts) bool { return strings.Contains(f.log, truth.LogExit) })
	hasValidRun := slices.ContainsFunc(e.runs, func(f *facts) bool { return statusOf(f.report) == "valid" })
	clauses := claimClause.FindAllStringSubmatch(text, -1)
	switch {
	case clauses == nil && strings.Contains(text, ", but none of its runs could have shown a lost update"):
		if harshest == services.NoFaults && !hasExit {
			e.Fatalf("the sentence leaves out the runs without faults:\n%s", o.text)
		}
	case clauses == nil && (hasValidRun || o.code == 0 && !strings.Contains(text, "no run has checked the claim")):
		e.Fatalf("the sentence names no claim:\n%s", o.text)
	case o.code == 0 && harshest < services.Crashes && !crashCaveat.MatchString(text):
		e.Fatalf("the sentence does not say that crashes were not tested:\n%s", o.text)
	}
	if hasExit { // a restart after a known exit counts as a crash
		harshest = max(harshest, services.Crashes)
	}
	for _, clause := range clauses {
		level, allowed, faults := clause[1], clause[2], clause[3]
		for class := services.NoFaults; class <= services.DiskErrors; class++ {
			if !strings.Contains(faults, classNames[class]) {
				continue
			}
			p, isClaimed := e.claim(class)
			window := ""
			if p.MayLose > 0 {
				window = "may lose the last " + p.MayLose.String()
			} else if p.DirtyReads {
				window = "may lose only unacknowledged updates"
			}
			switch {
			case class > harshest:
				e.Fatalf("the sentence lists %s, which no run has had:\n%s", class, o.text)
			case !isClaimed || p.Level != level || !strings.HasSuffix(allowed, window),
				strings.Contains(allowed, "may lose") != (window != ""),
				strings.Contains(allowed, "writes may be lost") != (level == "convergent"):
				e.Fatalf("with %s, the sentence does not name the claim %+v:\n%s", class, p, o.text)
			}
			e.seen["claim named: "+classNames[class]]++
		}
	}
}
