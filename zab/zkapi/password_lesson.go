//go:build lessononly

package zkapi

// hashPassword is never called on the teaching page, whose clients do not authenticate. An import of crypto/sha1 would
// add 50 KB to its download.
func hashPassword(string) [20]byte { panic("zkapi: the teaching page has no authentication") }
