package command

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"schism/cmd/schism/mutation"
	"schism/scenarios"
	"schism/scenarios/tool/gotool"
	"schism/sim/lazyregexp"
	"schism/sim/printable"
)

// mutable has the packages into which bugs can be planted.
var mutable = []string{"raft", "raft/kvserver", "raft/mvcc", "zab", "zab/zkserver", "zab/ztree"}

// notServers matches the files of these packages that are no part of a server: clients, checks, and the handling of
// memory.
var notServers = lazyregexp.New(`_test\.go$|/(ghost\w*|invariants\w*|clone|digest|memory|slab|mail|config|` +
	`message|types|doc|plainer|\w*work|workload\w*|client\w*|recipe|lock|contest|bank|queue)\.go$|` +
	`^raft/kvserver/(election|subscription)\.go$|^zab/zkserver/(link|members)\.go$`)

// mutants are the options of the command.
type mutants struct {
	packages []string
	// Of the bugs whose description contains one of texts, about one in every is tried. budget is the CPU time of a
	// hunt.
	texts          []string
	every, workers int
	budget         time.Duration
	// listAll lists the bugs that were found, too.
	listAll bool
}

func (p *program) newMutate() *cobra.Command {
	m := mutants{}
	c := &cobra.Command{
		Use:   "mutate [PACKAGE...]",
		Short: "Plant small bugs into Raft and ZAB, and list those that no hunt finds",
		Long: "Mutate tests schism's own checks. It plants small bugs into the built-in Raft and ZAB, such as a\n" +
			"bound that is off by one or a missing call, and hunts for each bug. A bug that no hunt finds is\n" +
			"either harmless, or shows a gap in the checks, the workloads or the faults.\n\n" +
			"The default packages are " + strings.Join(mutable, ", ") + ".\n" +
			"Mutate needs the go command and the source of schism, but it does not modify your files.\n\n" +
			"Exit code: 0 every bug was hunted for, even if some were not found, 130 interrupted.",
		Example: p.example("mutate raft --every 20 --time 10s", "mutate raft --only transfer.go:27 --list"),
		Args:    cobra.OnlyValidArgs, ValidArgs: mutable,
		RunE: func(c *cobra.Command, args []string) error {
			if m.every < 1 || m.workers < 1 || m.budget <= 0 {
				return errors.New("--every, --workers and --time must be positive")
			}
			if m.packages = args; len(args) == 0 {
				m.packages = mutable
			}
			return p.mutate(c, &m)
		},
	}
	c.Flags().StringArrayVar(&m.texts, "only", nil, "try only bugs whose description contains `TEXT`; may be repeated")
	c.Flags().IntVar(&m.every, "every", 1, "try a fixed sample of about each `N`-th bug")
	c.Flags().BoolVar(&m.listAll, "list", false, "list the bugs that were found, too, and how")
	c.Flags().IntVar(&m.workers, "workers", runtime.GOMAXPROCS(0), "the number of hunts at once")
	c.Flags().DurationVar(&m.budget, "time", time.Minute, "the CPU time for the hunt for each bug")
	return c
}

// mutate plants the bugs, hunts for each, and prints those that survive.
func (p *program) mutate(c *cobra.Command, m *mutants) error {
	dir, err := os.MkdirTemp("", "schism-mutate-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	fmt.Fprintf(c.ErrOrStderr(), "%s: building with the bugs, which takes up to a minute\n", p.name)
	binary, all, err := buildMutants(c.Context(), dir, m.packages)
	if err != nil {
		return err
	}
	chosen := slices.DeleteFunc(slices.Clone(all), func(b mutation.Bug) bool { return !m.chooses(&b) })
	if len(chosen) == 0 {
		return fmt.Errorf("--only and --every leave none of the %s", printable.Count(len(all), "bug"))
	}
	progress, end := p.report(c.ErrOrStderr(), "mutate", 0)
	progress.counts("bug")
	h := &mutantHunter{run: processOf(binary), table: scenarios.All, budget: m.budget}
	fates, err := h.huntAll(c.Context(), chosen, m.workers, func(done, survivors int) {
		progress.set(done, len(chosen)-done, fmt.Sprintf("%d survive", survivors))
	})
	end()
	if c.Context().Err() != nil {
		err = exitInterrupted
	}
	return cmp.Or(m.write(c.OutOrStdout(), fates, len(all)), err)
}

// chooses reports whether the options ask for the bug b.
func (m *mutants) chooses(b *mutation.Bug) bool {
	describes := func(text string) bool { return strings.Contains(b.String(), text) }
	return b.InSample(m.every) && (len(m.texts) == 0 || slices.ContainsFunc(m.texts, describes))
}

// buildMutants builds schism with bugs in the packages, and returns the binary and the bugs.
func buildMutants(ctx context.Context, dir string, packages []string) (binary string, bugs []mutation.Bug, err error) {
	s, err := findSource(ctx)
	if err != nil {
		return "", nil, fmt.Errorf("the source of schism is needed: %w", err)
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	replace := func(file string, text []byte) error {
		changed := filepath.Join(dir, strconv.Itoa(len(overlay.Replace))+".go")
		overlay.Replace[file] = changed
		return os.WriteFile(changed, text, 0o644)
	}
	for _, pkg := range packages {
		files, err := filepath.Glob(filepath.Join(s.dir, pkg, "*.go"))
		if err != nil {
			return "", nil, err
		}
		for _, file := range files {
			if notServers.MatchString(pkg + "/" + filepath.Base(file)) {
				continue
			}
			text, err := os.ReadFile(file)
			if err != nil {
				return "", nil, err
			}
			changed, now, err := mutation.Plant(pkg+"/"+filepath.Base(file), text, bugs)
			if err != nil {
				return "", nil, err
			}
			bugs = now
			if err := replace(file, changed); err != nil {
				return "", nil, err
			}
		}
		declared := filepath.Join(s.dir, pkg, "mutated_by_schism.go")
		if err := replace(declared, mutation.Declaration(filepath.Base(pkg))); err != nil {
			return "", nil, err
		}
	}
	text, err := json.Marshal(overlay)
	if err != nil {
		return "", nil, err
	}
	list := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(list, text, 0o644); err != nil {
		return "", nil, err
	}
	binary = filepath.Join(dir, "schism")
	env := []string{"GOFLAGS=", "GOWORK=off"}
	build := gotool.Go(ctx, s.dir, env, "build", "-overlay", list, "-o", binary, "schism/cmd/schism")
	if out, err := build.CombinedOutput(); err != nil {
		return "", nil, fmt.Errorf("the changed source does not build: %w\n%s", err, out)
	}
	return binary, bugs, nil
}

// write prints the number of bugs that were found, and the list of the others.
func (m *mutants) write(w io.Writer, fates []fate, all int) error {
	var text bytes.Buffer
	survivors := 0
	for _, f := range fates {
		if f.found == "" {
			survivors++
			fmt.Fprintf(&text, "survives  %s\n          %s\n", &f.bug, f.trace)
		} else if m.listAll {
			fmt.Fprintf(&text, "found     %s\n          after %.1f s: %s\n", &f.bug, f.spent.Seconds(), f.found)
		}
	}
	fmt.Fprintf(&text, "%d of %s %s hunted for, %d were found, %d survive\n", len(fates), printable.Count(all, "bug"),
		printable.Plural(len(fates), "was", "were"), len(fates)-survivors, survivors)
	return printForPeople(w, text.String())
}
