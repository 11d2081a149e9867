package command

// This file names the releases of the installed command and of the user's library, if a call may have failed because
// they differ. Either of them may lack a flag, a word of a case, or a field that the other one has.

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"

	"schism/cmd/internal/forward"
	"schism/sim/lazyregexp"
)

// withReleases adds the result of [releaseNote] to an error.
func withReleases(ctx context.Context, err error, dir string) error {
	if note := releaseNote(ctx, dir); note != "" {
		return fmt.Errorf("%w\n%s", err, note)
	}
	return err
}

// releaseNote names the releases of this command and of the test in dir, or returns "" if they seem to be equal.
func releaseNote(ctx context.Context, dir string) string {
	info, hasInfo := debug.ReadBuildInfo()
	library, hasLibrary := forward.LibraryOf(ctx, dir)
	if !hasInfo || !hasLibrary {
		return ""
	}

	own := forward.Library{Dir: builtFrom()}
	own.Version, own.Commit = moduleVersion(info)
	return describeReleases(own, library, shellWord(relativePath(".", dir)))
}

// describeReleases is releaseNote for two known copies of schism. folder names the test in a command.
func describeReleases(own, library forward.Library, folder string) string {
	ownName := releaseName(own)
	libraryName := releaseName(library)
	isEqual := ownName == libraryName || library.Version != "" && own.Version == library.Version
	if ownName == "" || libraryName == "" {
		isEqual = own.Dir != "" && relativePath(own.Dir, library.Dir) == "."
	}
	if isEqual {
		return ""
	}

	return fmt.Sprintf("This command is %s of schism, and the test in %s uses %s.\n"+
		"If that is the cause, update schism in the test's module, or install the command of that module:\n"+
		"  go install -C %[2]s %[4]s", cmp.Or(ownName, "an unknown release"), folder,
		cmp.Or(libraryName, "the copy in "+relativePath(".", library.Dir)), forward.CommandPackage)
}

// shortCommit matches the part of a commit's hash that a pseudo-version has.
var shortCommit = lazyregexp.New(`^[0-9a-f]{12}`)

// releaseName returns a text such as "commit 408ba51a2b3c" or "release v1.2.0", or "" if l has neither.
func releaseName(l forward.Library) string {
	commit := shortCommit.FindString(l.Commit)
	if m := pseudoVersion.FindStringSubmatch(l.Version); m != nil {
		commit = m[1]
	}
	switch {
	case commit != "":
		return "commit " + commit
	case minorVersion.MatchString(l.Version):
		return "release " + l.Version
	}
	return ""
}
