// Package saved tests how failures are shrunk, saved and replayed, through the API of package scenarios. It has only
// tests, which need the build tag expensive.
//
// They are not beside the code that they test, since package scenarios imports that code. Go would compile all packages
// in between again for each test binary that also has internal tests.
package saved
