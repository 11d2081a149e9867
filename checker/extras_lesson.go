//go:build lessononly

package checker

const hasExtras = false // see extras.go
