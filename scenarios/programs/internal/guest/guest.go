// Package guest holds the sources of the packages that are linked into a simulated program.
//
// They become dependencies of the package os, and run before any package is initialized. So they must not import os or
// fmt, nor use a package variable that needs code to get its value.
package guest

import "embed"

// Path is the import path of this package.
const Path = "schism/scenarios/programs/internal/guest"

// Sources holds the packages below this one.
//
//go:embed boot/*.go fstree/*.go kernel/*.go wire/*.go
var Sources embed.FS
