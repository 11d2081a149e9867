package command

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/checker/files"
	"schism/checker/txn"
	"schism/scenarios/tool/wholefile"
)

// checkGCPercent is the setting of the garbage collector for check, in which most memory stays in use.
const checkGCPercent = 50

// checkOptions holds the values of the flags of check.
type checkOptions struct {
	files.Options
	html, memoryText string
	memory           int64
	fields           []string
	json             bool
}

func (p *program) newCheck() *cobra.Command {
	var o checkOptions
	c := &cobra.Command{
		Use:   "check FILE...",
		Short: "Judge histories in files, from any tool",
		Long: "Check reads histories of client operations, and reports whether a correct system could have\n" +
			"produced them. For an invalid history, it prints the operations that show the violation, with an\n" +
			"arrow at the wrong one.\n\n" +
			"Check reads JSON Lines, CSV, porcupine's test files, and the output of Jepsen, Maelstrom and\n" +
			"etcd's robustness tests. The name - stands for standard input.\n\n" +
			"For writes that require a version of their key, name that field with --fields version=NAME. If\n" +
			"the input of a write has a field that check has not read, the history is not called valid until\n" +
			"--fields maps the field, or has ignore=NAME.\n\n" +
			"The models, and their levels with the default first:\n" + modelHelp() + "\n" +
			"If a file has only the results of transactions, and not their calls, the default level is\n" +
			txn.SessionSerializable.Name + ".\n\n" +
			"Exit code: 0 all are valid, 1 a history is invalid, 2 a file cannot be read, 3 one has no\n" +
			"verdict. If several codes apply, check returns the first one in this list.",
		Example: p.example("check history.edn --model cas-register", "check store/latest --model set --level set-full",
			"check *.jsonl --model kv --json"),
		Args: takesSome,
		RunE: func(c *cobra.Command, args []string) error {
			if err := o.complete(); err != nil {
				return err
			}
			if os.Getenv("GOGC") == "" {
				defer debug.SetGCPercent(debug.SetGCPercent(checkGCPercent))
			}
			if o.html != "" {
				ignoreBrokenPipe()
			}
			return p.checkFiles(c, args, o)
		},
	}
	f := c.Flags()
	f.StringVar(&o.Model, "model", "", "the `name` of the model; not needed for histories that run wrote")
	f.StringVar(&o.Initial, "init", "", "the `state` before the first operation, such as 0 or 'a=10 b=10'")
	f.IntVar(&o.Steps, "steps", files.DefaultSteps, "give up a search after this many steps")
	f.StringVar(&o.memoryText, "memory", "",
		"the `size` past which a history has no verdict (default 3GiB, or less on a small machine)")
	f.StringVar(&o.Level, "level", "", "the `level` that must hold, if not the default")
	f.StringArrayVar(&o.fields, "fields", nil,
		"the `mapping` of fields that check cannot infer, such as key=path,output=reply.data,op.0=read")
	f.StringVar(&o.html, "html", "", "write a picture of the histories to this `file`, as a page")
	f.BoolVar(&o.json, "json", false, "print a JSON object for each file")
	var names []string
	for _, m := range files.Models() {
		names = append(names, m.Name)
	}
	c.RegisterFlagCompletionFunc("model", cobra.FixedCompletions(names, cobra.ShellCompDirectiveNoFileComp))
	c.RegisterFlagCompletionFunc("level", func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
		return levelsOf(o.Model), cobra.ShellCompDirectiveNoFileComp
	})
	return c
}

// levelsOf returns the levels of the model with a name, or those of all models if the name is "".
func levelsOf(name string) (levels []string) {
	for _, m := range files.Models() {
		for _, level := range m.Levels {
			if (name == "" || name == m.Name) && !slices.Contains(levels, level) {
				levels = append(levels, level)
			}
		}
	}
	return levels
}

// modelHelp returns the models with their levels, three to a line. Models with equal levels share an entry.
func modelHelp() string {
	var b strings.Builder
	for models := files.Models(); len(models) > 0; {
		var names []string
		levels := models[0].Levels
		models = slices.DeleteFunc(models, func(m files.Model) bool {
			if slices.Equal(m.Levels, levels) {
				names = append(names, m.Name)
			}
			return slices.Contains(names, m.Name)
		})
		fmt.Fprintf(&b, "  %s\n", strings.Join(names, ", "))
		for line := range slices.Chunk(levels, 3) {
			fmt.Fprintf(&b, "      %s\n", strings.Join(line, "  "))
		}
	}
	return b.String()
}

// complete derives the remaining options from the flags, and returns an error if one has a wrong value.
func (o *checkOptions) complete() (err error) {
	if o.Steps < 1 {
		return errors.New("--steps must be positive")
	}
	if o.memoryText == "" {
		o.memoryText = checkMemory(os.DirFS("/"))
	}
	if o.memory, err = parseMemory(o.memoryText); err != nil {
		return err
	}
	o.Picture = o.html != ""
	o.Fields = strings.Join(o.fields, ",")
	return o.Check()
}

// checkFiles judges each file, and returns the exit code. A file that cannot be read does not keep the others from
// being judged, and neither does a result that cannot be printed.
func (p *program) checkFiles(c *cobra.Command, names []string, o checkOptions) error {
	var results []*files.Result
	var printErr error
	hasViolation := false
	for i, name := range names {
		result, err := p.checkFile(c, name, o)
		switch {
		case c.Context().Err() != nil:
			return exitInterrupted
		case err != nil:
			fmt.Fprintf(c.ErrOrStderr(), "%s: %v\n", p.name, err)
			result = &files.Result{File: name, Verdict: checker.Unknown.String(), Model: o.Model, Level: o.Level,
				Error: err.Error()}
		default:
			results = append(results, result)
		}
		printErr = cmp.Or(printErr, o.print(c.OutOrStdout(), result))

		// The call may be interrupted at a later file, so the first violation is saved at once.
		if !hasViolation && result.Verdict == checker.Invalid.String() && i+1 < len(names) &&
			!wholefile.IsStream(o.html) {
			hasViolation = true
			_ = o.savePage(results) // the last call reports the error
		}
	}
	return afterVerdict(verdictOfFiles(results, len(names)), printErr, o.savePage(results))
}

// verdictOfFiles returns the error, and so the exit code, for the results of those of n files that could be read.
func verdictOfFiles(results []*files.Result, n int) error {
	some := func(v checker.Verdict) bool {
		return slices.ContainsFunc(results, func(r *files.Result) bool { return r.Verdict == v.String() })
	}
	switch {
	case some(checker.Invalid):
		return exitViolation
	case len(results) < n:
		return exitUsage
	case some(checker.Unknown):
		return exitUnknown
	}
	return nil
}

// savePage writes the page of the results, if the flags ask for one.
func (o *checkOptions) savePage(results []*files.Result) error {
	if o.html == "" {
		return nil
	}
	var page bytes.Buffer
	if err := files.WriteHTML(&page, results...); err != nil {
		return err
	}
	return wholefile.Replace(o.html, page.Bytes())
}

// print writes a result. An error has been printed as text already.
func (o *checkOptions) print(w io.Writer, result *files.Result) (err error) {
	if o.json {
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		return encoder.Encode(result)
	}
	if result.Error == "" {
		err = printForPeople(w, result.String())
	}
	return err
}

// checkFile judges one file within the bound of memory, and shows the progress; "-" is stdin.
func (p *program) checkFile(c *cobra.Command, name string, o checkOptions) (*files.Result, error) {
	if overMemory(o.memory / 2) {
		debug.FreeOSMemory() // that of the last file
	}
	ctx, stop := context.WithCancelCause(c.Context())
	defer stop(nil)
	defer limitMemory(o.memory, stop)()
	if overMemory(o.memory) {
		stop(errMemory)
	}
	o.Stop = func() error {
		if ctx.Err() == nil || context.Cause(ctx) != errMemory {
			return ctx.Err()
		}
		return fmt.Errorf("the history needs more than %s of memory; raise --memory, or judge a shorter one",
			o.memoryText)
	}
	shown, end := p.report(c.ErrOrStderr(), name, 0)
	defer end()
	o.Progress = func(phase string, count int, unit string) { shown.phase(name+": "+phase, count, unit) }
	o.Progress("reading", 0, "megabyte")
	if name == "-" {
		return files.JudgeReader(c.InOrStdin(), name, o.Options)
	}
	return files.Judge(hostFS{}, name, o.Options)
}

// hostFS is the file system of the process. Unlike os.DirFS, it takes names as the user gives them.
type hostFS struct{}

// Open implements fs.FS.
func (hostFS) Open(name string) (fs.File, error) { return os.Open(name) }

// Stat implements fs.StatFS, so that a named pipe is opened only once.
func (hostFS) Stat(name string) (fs.FileInfo, error) { return os.Stat(name) }
