package build

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/tool/gotool"
)

// The Antithesis Go SDK is on unless the tag sdkOff is set. Its releases with the suffix -default-no-op are off unless
// the tag sdkOn is set.
const (
	sdkModule     = "github.com/antithesishq/antithesis-sdk-go"
	sdkOn, sdkOff = "enable_antithesis_sdk", "no_antithesis_sdk"
)

func (s Source) withTag(tag string) Source {
	s.Tags = strings.Join(append(gotool.SplitTags(s.Tags), tag), ",")
	return s
}

// enableAssertions turns on the SDK if it is among the packages of s, and reports whether it is on. If the SDK is
// too old for that, checkOff is the text for Binary.CheckOff.
func (t *toolchain) enableAssertions(s *Source, packages []listed) (isOn bool, checkOff string) {
	usesSDK := slices.ContainsFunc(packages, func(p listed) bool { return p.ImportPath == sdkModule+"/assert" })
	if !s.Assertions || !usesSDK || slices.Contains(strings.Split(s.Tags, ","), sdkOff) {
		return false, ""
	}
	enabled := s.withTag(sdkOn)
	packages, _ = t.list(enabled)
	// Before v0.5.0, this file needs cgo.
	emits := func(p listed) bool {
		return p.ImportPath == sdkModule+"/internal" && slices.Contains(p.GoFiles, "emit.go")
	}
	if !slices.ContainsFunc(packages, emits) {
		return false, fmt.Sprintf("the assertions of %s: use %s v0.5.0 or later", s.Package, sdkModule)
	}
	*s = enabled
	return true, ""
}
