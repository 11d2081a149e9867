package zkapi

import (
	"errors"
	"fmt"
	"strings"

	"schism/sim/printable"
)

// ErrPath is wrapped by every error of CheckPath.
var ErrPath = errors.New("no path")

// CheckPath returns what is wrong with path as the name of a znode (PathUtils.validatePath). A path
//
//  1. begins with a slash, and does not end with one unless it is "/", the root;
//  2. has no empty name and none that is "." or "..";
//  3. has no control characters, surrogates, private or special characters, nor anything that is not UTF-8 (which
//     reads as a special character) or beyond U+FFFF (which is two surrogates in Java).
func CheckPath(path string) error {
	switch {
	case path == "":
		return fmt.Errorf("%w: empty", ErrPath)
	case path[0] != '/':
		return fmt.Errorf("%w: want a / at the beginning of %s", ErrPath, printable.Excerpt(path))
	case path == "/":
		return nil
	case path[len(path)-1] == '/':
		return fmt.Errorf("%w: a / at the end of %s", ErrPath, printable.Excerpt(path))
	}
	for name := range strings.SplitSeq(path[1:], "/") {
		if name == "" || name == "." || name == ".." {
			return fmt.Errorf("%w: the name %q in %s", ErrPath, name, printable.Excerpt(path))
		}
	}
	for i, r := range path {
		if r < ' ' || r >= 0x7f && !allowed(r) {
			return fmt.Errorf("%w: an invalid character at %d in %s", ErrPath, i, printable.Excerpt(path))
		}
	}
	return nil
}

// allowed reports whether a path may contain the character r, which must be U+007F or above.
func allowed(r rune) bool {
	return r > 0x9f && (r < 0xd800 || r > 0xf8ff) && r < 0xfff0
}

// Parent returns the path of the parent of path, "/" for "/a" and for "/" itself. The path must be valid.
func Parent(path string) string {
	if i := strings.LastIndexByte(path, '/'); i > 0 {
		return path[:i]
	}
	return "/"
}

// Base returns the last name of path, "b" for "/a/b" and "" for "/". The path must be valid.
func Base(path string) string { return path[strings.LastIndexByte(path, '/')+1:] }
