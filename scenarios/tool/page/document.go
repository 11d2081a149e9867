package page

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"path"
	"slices"
	"strings"
)

//go:embed web
var web embed.FS

// Engine is schism as WebAssembly, for pages that run clusters by themselves.
type Engine struct {
	// Program is the program, compressed by gzip.
	Program []byte
	// Support is the script wasm_exec.js of the Go version that has built the program.
	Support []byte
}

// document is a page in one file, made from the files in the folder web.
type document struct {
	title string
	// frame has the HTML, style the CSS that follows base.css, and scripts the modules, each after those that it
	// imports. They become one module, so no two may declare the same name at their top level, and an import stands on
	// one line.
	frame, style string
	scripts      []string
	engine       *Engine
	engineURL    string
	// data is the value that the scripts get as JSON.
	data any
}

// write writes the document as HTML.
func (d *document) write(w io.Writer) error {
	data, dataErr := json.Marshal(d.data) // which escapes < and >, so that no text ends the element
	frame, frameErr := web.ReadFile("web/" + d.frame)
	base, baseErr := web.ReadFile("web/base.css")
	style, styleErr := web.ReadFile("web/" + d.style)
	script, err := bundle(d.scripts)
	if err := cmp.Or(dataErr, frameErr, baseErr, styleErr, err); err != nil {
		return err
	}
	style = slices.Concat(base, style)
	var support, program string
	if d.engine != nil {
		support = string(d.engine.Support)
		if d.engineURL == "" {
			program = base64.StdEncoding.EncodeToString(d.engine.Program)
		}
	}
	_, err = strings.NewReplacer(
		"{{title}}", html.EscapeString(d.title),
		"{{policy}}", d.policy(string(style), support, script),
		"{{style}}", string(style),
		"{{support}}", support,
		"{{engine}}", html.EscapeString(d.engineURL),
		"{{program}}", program,
		"{{data}}", string(data),
		"{{script}}", script,
	).WriteString(w, string(frame))
	return err
}

// policy returns the content security policy of the page: its own script and style run, and nothing leaves the machine.
func (d *document) policy(style, support, script string) string {
	connect := "'none'"
	if d.engineURL != "" {
		connect = "'self'"
	}
	return fmt.Sprintf("default-src 'none'; script-src 'wasm-unsafe-eval' %s %s; style-src %s; img-src data:; "+
		"connect-src %s; base-uri 'none'; form-action 'none'", hash(support), hash(script), hash(style), connect)
}

// hash returns the source expression that allows an inline script or style.
func hash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// bundle returns modules as one.
func bundle(scripts []string) (string, error) {
	var b bytes.Buffer
	for i, name := range scripts {
		text, err := web.ReadFile("web/" + name)
		if err != nil {
			return "", err
		}
		for line := range strings.Lines(string(text)) {
			if _, imports := strings.CutPrefix(line, "import "); imports {
				if !importsEarlier(name, line, scripts[:i]) {
					return "", fmt.Errorf("page: %s imports a module that does not come before it: %s", name, line)
				}
				continue
			}
			b.WriteString(strings.TrimPrefix(line, "export "))
		}
	}
	return b.String(), nil
}

// importsEarlier reports whether an import in the module importer names one of the modules before it.
func importsEarlier(importer, line string, earlier []string) bool {
	_, from, _ := strings.Cut(strings.TrimSpace(line), " from '")
	from = path.Join(path.Dir(importer), strings.TrimSuffix(from, "';"))
	return slices.Contains(earlier, from)
}
