//go:build expensive && nightly && linux

package command

func init() {
	testedDebuggers = []testedDebugger{{"dlv", "print main.gets", `\(dlv\) `}}
}

var _ = TestDebuggersStopAtAStep
