package picture

import (
	"bytes"
	"strings"
	"testing"
)

func TestPageKeepsTextsAsTexts(t *testing.T) {
	h := History{Title: `<b>"x"</b>`, Verdict: "a < b", Total: 9,
		Ops: []Op{
			{Client: "a&b", Text: "write <script>1</script>", Line: 3, Call: 1, Return: 4, Core: true, Order: 1},
			{Client: "a&b", Text: "overlaps", Line: 4, Call: 2, Return: Never},
		},
		Notes: []Note{{3, "cut </div>"}}}
	var page, again bytes.Buffer
	if err := Write(&page, h); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"a &lt; b</strong> &lt;b&gt;&#34;x&#34;&lt;/b&gt;", "2 of 9 operations", "a&amp;b",
		`<g class="op core"><title>line 3: write &lt;script&gt;1`, `<g class="note"><title>cut &lt;/div&gt;`,
		`overlaps</title><rect x="30" y="73"`, `<circle cx="16" cy="57" r="8"/><text x="16" y="57">1<`,
	} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page has no %s:\n%s", want, &page)
		}
	}
	if strings.Contains(page.String(), "<script") {
		t.Errorf("a text has become markup:\n%s", &page)
	}
	if err := Write(&again, h); err != nil || again.String() != page.String() {
		t.Errorf("the same history has another page: %v", err)
	}
}

func TestWindowEndsBehindTheViolation(t *testing.T) {
	for _, test := range []struct{ total, core, first, last int }{
		{10, -1, 0, 10}, {10_000, -1, 0, 4000}, {10_000, 5999, 2200, 6200}, {10_000, 9999, 6000, 10_000},
	} {
		if first, last := Window(test.total, test.core); first != test.first || last != test.last {
			t.Errorf("Window(%d, %d) is %d, %d, want %d, %d", test.total, test.core, first, last, test.first, test.last)
		}
	}
}
