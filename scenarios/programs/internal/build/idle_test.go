package build

import (
	"fmt"
	"strings"
	"testing"
)

func TestIdleLines(t *testing.T) {
	// Each | begins a new line, and the loop begins at line 2.
	for loop, want := range map[string]string{
		"for {|select {|case <-a.b:|work()|default:|}|}":                      "[3 4 6]",
		"for {|select {|case v, ok := <-c[i]:|default:|continue|}|}":          "[3 4 5]",
		"for i := 0; ; {|select {|case c <- i + 1:|default: break|}|}":        "[3 4 5]",
		"for {|select {|case <-s.ctx.Done():|default:|}|}":                    "[3 4 5]",
		"for {|select {|case <-a:|default:|n++|}|}":                           "[]",
		"for {|select {|case <-a:|default:|}|n++|}":                           "[]",
		"for {|select {|case <-a:|default:|break outer|}|}":                   "[]",
		"for {|select {|case <-a:|}|}":                                        "[]",
		"for running {|select {|case <-a:|default:|}|}":                       "[]",
		"for ; ; n++ {|select {|case <-a:|default:|}|}":                       "[]",
		"for range 9 {|select {|case <-a:|default:|}|}":                       "[]",
		"for {|select {|case <-next():|default:|}|}":                          "[]",
		"for {|select {|case <-next().Done():|default:|}|}":                   "[]",
		"for {|select {|case c <- next():|default:|}|}":                       "[]",
		"for {|select {|case <-<-c:|default:|}|}":                             "[]",
		"for {|select {|case <-a: select { case <-b:|default:|}|default:|}|}": "[3 7]",
		"//line other.go:9|for {|select {|case <-a:|default:|}|}":             "[]",
		"for {|select {": "[]",
	} {
		source := "package p; func f() {\n" + strings.ReplaceAll(loop, "|", "\n") + "\n}"
		if got := fmt.Sprint(idleLines(source)); got != want {
			t.Errorf("%s: got %s, want %s", loop, got, want)
		}
	}
}
