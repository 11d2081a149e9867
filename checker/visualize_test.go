package checker

import (
	"encoding/json"
	"html"
	"io"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
)

// pageData is the data in porcupine's page.
type pageData struct {
	Partitions []struct {
		History               []struct{ Description string }
		PartialLinearizations [][]struct{ StateDescription string }
	}
	Annotations []struct{ Tag, Details string }
}

func pageOf(t *testing.T, r Report, notes ...Note) (page string, data pageData) {
	t.Helper()
	var b strings.Builder
	if err := r.Visualize(&b, notes); err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(b.String(), "const data = ")
	if err := json.NewDecoder(strings.NewReader(text)).Decode(&data); err != nil {
		t.Fatal(err)
	}
	return b.String(), data
}

func TestPageKeepsMarkupAsText(t *testing.T) {
	const markup = "</script><b>a&b</b>"
	h := inSequence(cellIn{Op: "put", Key: markup, Value: markup}, cellOut{})
	page, data := pageOf(t, Judge(cellSpec, h, VisualBudget), Note{Kind: "faults", Text: markup})

	part := data.Partitions[0]
	if got := part.PartialLinearizations[0][0].StateDescription; got != html.EscapeString(markup) {
		t.Errorf("the state, which the page inserts as HTML, is %q", got)
	}
	if !strings.Contains(part.History[0].Description, markup) || data.Annotations[0].Details != markup {
		t.Errorf("the labels, which the page inserts as text, have changed: %+v", data)
	}
	if strings.Contains(page, markup) {
		t.Error("the markup ends the page's script")
	}
}

func TestPageHasAWholeOrderOnlyForAValidLog(t *testing.T) {
	for _, m := range machines {
		t.Run(m.name, func(t *testing.T) {
			for _, twice := range []int{0, 10} {
				h, log := m.run(1, twice)
				r := JudgeApplied(m.spec(), h, log, VisualBudget)
				page, data := pageOf(t, r)
				if n := len(data.Partitions[0].PartialLinearizations[0]); (n == len(h)) != (twice == 0) {
					t.Errorf("the longest order of a history that is %s has %d operations", r.Verdict, n)
				}
				if again, _ := pageOf(t, r); again != page {
					t.Error("two pages of one history differ")
				}
			}
		})
	}
}

func TestPageShowsNoViolationForAMissingReply(t *testing.T) {
	spec := SpecOf[cellIn, cellOut](cellModel())
	h := inSequence(cas("", "1"), lostReply{}, get(), saw("1"), cellIn{Op: "get", Key: "y"}, saw(""))

	if _, data := pageOf(t, Judge(spec, h, VisualBudget)); len(data.Partitions) != 1 || len(data.Annotations) != 1 {
		t.Errorf("want the key y, and a note on x: %+v", data)
	}
	if Judge(spec, h[:2], VisualBudget).Visualize(io.Discard, nil) == nil {
		t.Error("a page without any key was written")
	}
}

// Porcupine searches the keys in parallel. If they shared a guard, the scheduler would choose the panic to report.
func TestPageReportsThePanicOfTheFirstKey(t *testing.T) {
	h := inSequence(cellIn{Op: "get", Key: "x"}, saw(""), cellIn{Op: "get", Key: "y"}, saw(""))
	for range 20 {
		// The last operation is described after schism's own searches, and before those of porcupine.
		isDescribed := false
		spec := SpecOf[cellIn, cellOut](changedModel(func(m *porcupine.Model) {
			step := m.Step
			m.Step = func(state, input, output any) (bool, any) {
				if isDescribed {
					panic("key " + input.(cellIn).Key)
				}
				return step(state, input, output)
			}
			m.DescribeOperation = func(input, _ any) string {
				isDescribed = input.(cellIn).Key == "y"
				return "get"
			}
		}))

		err := Judge(spec, h, VisualBudget).Visualize(io.Discard, nil)
		if err == nil || !strings.HasSuffix(err.Error(), ": key x") {
			t.Fatalf("got the error %v, want the panic of the key x", err)
		}
	}
}
