// Package page writes the page on which people cut a cluster in two and watch which half may go on, and the reports of
// single runs. A page is one file that needs no network.
//
// This package serves schism's other packages, and is not stable API.
package page

import (
	"io"

	"schism/scenarios/tool/lesson"
)

// scripts are the modules of the page, each after those that it imports. They become one module, so no two may declare
// the same name at their top level, and an import stands on one line.
var scripts = []string{
	"engine.js", "words.js", "dom.js", "controls.js", "film.js", "catalog.js", "experiment.js", "state.js",
	"terms.js", "player.js", "focus.js", "layout.js", "ground.js", "links.js", "conflict.js", "verdicts.js",
	"clients.js", "requests.js", "servers.js", "wires.js", "stage.js", "captions.js", "timeline.js", "splits.js",
	"panels.js", "notes.js", "questions.js", "card.js", "hand.js", "fragment.js", "solved.js", "chapter.js",
	"exercise.js", "challenge.js", "telling.js", "settings.js", "teacher.js", "result.js", "link.js",
	"address.js", "marks.js", "commands.js", "main.js",
}

// Page is the teaching page.
type Page struct {
	Title string
	// Engine runs the clusters of the page.
	Engine *Engine
	// EngineURL, if not empty, is where the page finds the program, which is then not in the file.
	EngineURL string
	// Run, if not nil, is a result of [lesson.Watched.Catalog]. The page then plays that run, and needs no engine.
	Run any
}

// Write writes the page as one HTML file.
func (p *Page) Write(w io.Writer) (err error) {
	catalog := p.Run
	if catalog == nil {
		if catalog, err = lesson.Catalog(); err != nil {
			return err
		}
	}
	d := document{title: p.Title, frame: "index.html", style: "style.css", scripts: scripts,
		engine: p.Engine, engineURL: p.EngineURL, data: catalog}
	return d.write(w)
}
