package harness

// NoteSometimes records an evaluation of an assertion that must hold in some run of a hunt. It is exported for schism's
// own packages only.
func NoteSometimes(r *Run, message string, holds bool) {
	if r.sometimes == nil {
		r.sometimes = map[string]bool{}
	}
	r.sometimes[message] = r.sometimes[message] || holds
}

// SometimesOf maps the message of each assertion of [NoteSometimes] to whether it has held in the run. It is exported
// for schism's own packages only.
func SometimesOf(r *Report) map[string]bool { return r.sometimes }
