package page

import (
	"io"

	"schism/scenarios/tool/recording"
)

// reportScripts are the modules of reports.
var reportScripts = []string{"engine.js", "dom.js", "report/recording.js", "report/run.js", "report/partitions.js",
	"report/scene.js", "report/view.js", "report/sheet.js", "report/lanes.js", "report/axis.js", "report/diagram.js",
	"report/lines.js", "report/heading.js", "report/overview.js", "report/story.js", "report/search.js",
	"report/event.js", "report/servers.js", "report/faults.js", "report/steer.js", "report/main.js"}

// Report is a page about one run, which shows who sent what to whom.
type Report struct {
	Recording *recording.Recording
	// Engine lets readers change the faults and run the case again. Without one, the report shows the recorded run
	// only.
	Engine *Engine
}

// Write writes the report as one HTML file.
func (r *Report) Write(w io.Writer) error {
	d := document{title: r.Recording.Name, frame: "report/index.html",
		style: "report/style.css", scripts: reportScripts, engine: r.Engine, data: r.Recording}
	return d.write(w)
}
