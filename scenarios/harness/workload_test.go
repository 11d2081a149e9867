package harness

import (
	"strings"
	"testing"
)

func TestLineOfAWorkloadBeginsWithAClient(t *testing.T) {
	for _, client := range []string{"x", "n1", "d1", "c1001"} {
		_, err := ParseWorkload(client + " get x")
		rigFails(t, client, err, "want a client")
	}
}

func TestOnlyAPauseBeforeAnOperationIsRespelled(t *testing.T) {
	for text, want := range map[string]string{
		"\n# a remark\nC1 20MS\tGET x": "c1 20ms GET x\n",
		"c1 GET x":                     "c1 GET x\n",
		"c1 20MS":                      "c1 20MS\n",
	} {
		w, err := ParseWorkload(text)
		rigFails(t, text, err, "")
		rigWant(t, text, w.String(), want)
	}
}

func TestRecipeHasOneLineThatMayLimitItsMoves(t *testing.T) {
	for line, wantCut := range map[string]bool{"recipe": false, "recipe for 7 moves": true} {
		p := part[KVOp, string, string]{recipe: new(rigRecipe)}
		rigFails(t, line, p.playRecipe([]string{line}), "")
		rigWant(t, line, strings.Join(p.lines(nil), "\n"), line)
		rigWant(t, line+": is cut off", p.played() != p.recipe, wantCut)
	}
	for _, lines := range []string{
		"recipe\nrecipe", "", "get", "recipe for 7 moves more", "recipe of 7 moves", "recipe for 7 days",
		"recipe for some moves", "recipe for -1 moves",
	} {
		p := part[KVOp, string, string]{recipe: new(rigRecipe)}
		rigFails(t, lines, p.playRecipe(strings.Split(lines, "\n")), "want")
	}
	rigWant(t, "no recipe", new(part[KVOp, string, string]).played() == nil, true)
}
