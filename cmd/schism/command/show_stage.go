package command

import (
	"errors"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"schism/scenarios/tool/lesson"
	"schism/scenarios/tool/page"
)

// writeStage writes the teaching page with the film of a run. That page runs nothing, so it needs no engine.
func (p *program) writeStage(c *cobra.Command, run shownRun, to *pageFile) error {
	watched, err := lesson.Watch(run.kept, run.options)
	if errors.Is(err, lesson.ErrNoStage) {
		return fmt.Errorf("%w; the HTML report shows any run: leave out --format stage", err)
	} else if err != nil {
		return err
	}

	report := watched.Report
	report.Notices = append(report.Notices, p.noticesOn(run, report.Verdict.String())...)
	stage := page.Page{Title: run.kept.Scenario.Name, Run: watched.Catalog(p.repeating(run))}
	if err := to.write(c, stage.Write); err != nil {
		return err
	}
	return p.warnIfStale(c, run, watched.Film.Digest)
}

// openFile opens a file that has been written in the user's browser.
func (p *program) openFile(c *cobra.Command, f *pageFile) {
	path, _ := filepath.Abs(f.name) // the file has just been written there
	address := url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(path), "/")}
	p.openBrowser(c, address.String())
}
