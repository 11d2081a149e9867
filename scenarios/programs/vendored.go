//go:build schism_vendored

package programs

// This package builds these programs by their import paths. The file is never compiled, but go mod vendor ignores
// build tags, and so copies them.
import (
	_ "schism/scenarios/programs/internal/kubernetes"
	_ "schism/scenarios/programs/internal/tlsclient"
)
