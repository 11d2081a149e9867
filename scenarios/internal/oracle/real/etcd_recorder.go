//go:build recorder

package main

import (
	"context"
	"errors"
)

// compareEtcd needs a server within this process, which takes a minute to compile. The tag recorder leaves that out.
func compareEtcd(context.Context, string) error {
	return errors.New("this comparison needs a build without the tag recorder")
}
