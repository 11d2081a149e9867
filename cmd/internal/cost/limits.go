package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
)

// The names of the limits.
const (
	allCode       = "code"
	ownGeneric    = "own-generic"
	othersGeneric = "other-generic"
)

// limitNames lists the limits that a file must have.
var limitNames = []string{allCode, ownGeneric, othersGeneric}

// culprits is the number of packages that a message names.
const culprits = 5

// limits is the content of a file such as .ci/weights.txt.
type limits struct {
	// platform is the only [platform] for which the numbers hold.
	platform string
	// most maps the name of each limit to its bytes.
	most map[string]int
	// recorded maps each package to its size when the file was last recorded. It only serves to name the packages that
	// have grown.
	recorded map[string]int
}

// parseLimits reads the lines "platform RELEASE OS/ARCH", "limit NAME BYTES" and "package PATH BYTES".
func parseLimits(text string) (limits, error) {
	l := limits{most: map[string]int{}, recorded: map[string]int{}}
	for i, line := range strings.Split(text, "\n") {
		words := strings.Fields(line)
		if len(words) == 0 || strings.HasPrefix(words[0], "#") {
			continue
		}
		if len(words) != 3 {
			return l, fmt.Errorf("line %d: want three words", i+1)
		}

		size, err := strconv.Atoi(words[2])
		switch {
		case words[0] == "platform":
			l.platform = words[1] + " " + words[2]
		case err != nil || size < 0:
			return l, fmt.Errorf("line %d: %q is no number of bytes", i+1, words[2])
		case words[0] == "limit" && slices.Contains(limitNames, words[1]):
			l.most[words[1]] = size
		case words[0] == "package":
			l.recorded[words[1]] = size
		default:
			return l, fmt.Errorf("line %d: %q is unknown", i+1, words[0]+" "+words[1])
		}
	}

	if l.platform == "" || len(l.most) < len(limitNames) {
		return l, fmt.Errorf("want a platform, and the limits %s", strings.Join(limitNames, ", "))
	}
	return l, nil
}

// weigh compares the command with the limits in a file.
func weigh(out io.Writer, file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	l, err := parseLimits(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}

	here, err := platform()
	if err != nil {
		return err
	}
	if here != l.platform {
		fmt.Fprintf(out, "the size of the code was not checked: its limits are for %s, and this is %s\n",
			l.platform, here)
		return nil
	}

	w, err := measure(command)
	if err != nil {
		return err
	}
	if excesses := l.compare(out, w); len(excesses) > 0 {
		return fmt.Errorf("the code exceeds the limits in %s:\n%w", file, errors.Join(excesses...))
	}
	return nil
}

// compare prints the figures that the limits concern, and returns an error for each excess.
func (l limits) compare(out io.Writer, w weights) (excesses []error) {
	total := sum(w.packages)
	fmt.Fprintf(out, "%s: %d bytes of at most %d\n", allCode, total, l.most[allCode])
	if total > l.most[allCode] {
		growth := map[string]int{}
		for name, size := range w.packages {
			if size > l.recorded[name] {
				growth[name] = size - l.recorded[name]
			}
		}
		excesses = append(excesses, fmt.Errorf("the packages have %d bytes too many; these have grown most:%s",
			total-l.most[allCode], listLargest(growth)))
	}

	sizes := map[string]int{}
	for declaration, instances := range w.generics {
		sizes[declaration] = sum(instances)
	}
	isPrinted := map[string]bool{}
	for _, declaration := range largestFirst(sizes) {
		limit := othersGeneric
		if strings.HasPrefix(declaration, "schism/") {
			limit = ownGeneric
		}
		size := sizes[declaration]
		if !isPrinted[limit] {
			isPrinted[limit] = true
			fmt.Fprintf(out, "%s: %d bytes of at most %d, for %s\n", limit, size, l.most[limit], declaration)
		}
		if size > l.most[limit] {
			excesses = append(excesses, fmt.Errorf("the generic %s has %d bytes too many; most of its code is in:%s",
				declaration, size-l.most[limit], listLargest(w.generics[declaration])))
		}
	}
	return excesses
}

// record rewrites the platform and the sizes of the packages in a file of limits.
func record(file string) error {
	old, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if _, err := parseLimits(string(old)); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	here, err := platform()
	if err != nil {
		return err
	}
	w, err := measure(command)
	if err != nil {
		return err
	}
	return os.WriteFile(file, []byte(recorded(string(old), here, w)), 0o666)
}

// recorded returns the text of a file of limits with another platform, and with the packages of w at its end.
func recorded(old, platform string, w weights) string {
	var b strings.Builder
	for line := range strings.Lines(old) {
		switch kind, _, _ := strings.Cut(line, " "); kind {
		case "platform":
			fmt.Fprintf(&b, "platform %s\n", platform)
		case "package":
		default:
			fmt.Fprintln(&b, strings.TrimSuffix(line, "\n"))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(w.packages)) {
		fmt.Fprintf(&b, "package %s %d\n", name, w.packages[name])
	}
	return b.String()
}

func sum(sizes map[string]int) (total int) {
	for _, size := range sizes {
		total += size
	}
	return total
}

// largestFirst returns the keys of sizes by descending size, and then by name.
func largestFirst(sizes map[string]int) []string {
	return slices.SortedFunc(maps.Keys(sizes), func(a, b string) int {
		return cmp.Or(sizes[b]-sizes[a], strings.Compare(a, b))
	})
}

// listLargest returns an indented line for each of the largest entries of sizes.
func listLargest(sizes map[string]int) string {
	var b strings.Builder
	names := largestFirst(sizes)
	for _, name := range names[:min(len(names), culprits)] {
		fmt.Fprintf(&b, "\n%10d  %s", sizes[name], name)
	}
	return b.String()
}
