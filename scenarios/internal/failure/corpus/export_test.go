package corpus

import "schism/scenarios/harness"

var (
	ConcludePlainly  = (*Review).concludePlainly
	WriteAttachments = writeAttachments
)

func KeptCase(f *Failure) *harness.Case { return f.kept }
