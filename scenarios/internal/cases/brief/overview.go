package brief

// Overview holds the texts that the terminal prints above and below the timeline of a run. The pages print the same
// texts, so that no page has its own idea of a result. They are plain text, which a page must escape.
type Overview struct {
	// Heading names the run and its size, and Title describes its scenario.
	Heading string `json:"heading"`
	Title   string `json:"title"`
	// Settings lists the settings that differ from their defaults, such as "members n1,n2,n3:learner".
	Settings []string `json:"settings"`
	Notices  []string `json:"notices"`
	// Summary holds the figures and the results of the checks, in lines whose columns are aligned with spaces.
	Summary string `json:"summary"`
	// Verdict is the last line, with the digest.
	Verdict string `json:"verdict"`
}
