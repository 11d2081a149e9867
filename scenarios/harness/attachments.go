package harness

import (
	"bytes"
	"io"
)

// Attachment returns a writer that appends to a file about the run, such as "n1.log", or nil if the run collects no
// files. Call it during the run, not in System.Setup. If System.Build is set, the files of a failing run are saved
// beside its case. A name that ends with ".steps" is for the input of a process, which only the user's private folder
// gets.
func (r *Run) Attachment(name string) io.Writer {
	if r.attachments == nil {
		return nil
	}
	if r.attachments[name] == nil {
		r.attachments[name] = new(bytes.Buffer)
	}
	return r.attachments[name]
}

// collect sets whether the next run collects attachments.
func (r *Run) collect(on bool) {
	if r.attachments = nil; on {
		r.attachments = map[string]*bytes.Buffer{}
	}
}
