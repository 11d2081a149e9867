package container

import (
	"cmp"
	"context"
	"fmt"
	"go/version"
	"os"
	"os/exec"
	"slices"
	"strings"

	"schism/scenarios/tool/gotool"
)

// engine is a running Docker or Podman.
type engine struct {
	program string
	// arch is the GOARCH of the containers that it runs without an emulator.
	arch string
	// rootless is set if root in a container is the calling user on the host.
	rootless bool
}

// findEngine returns the engine that the user has named, or else the first one that answers.
func findEngine(ctx context.Context) (engine, error) {
	programs := []string{"docker", "podman"}
	if named := os.Getenv(engineVariable); named != "" {
		programs = []string{named}
	}
	var reasons []string
	for _, program := range programs {
		e, err := askEngine(ctx, program)
		if err == nil {
			return e, nil
		}
		reasons = append(reasons, err.Error())
	}
	return engine{}, fmt.Errorf("this needs a Linux container; install and start Docker or Podman (%s)",
		strings.Join(reasons, "; "))
}

// askEngine returns the properties of an engine. They do not follow from its name, since docker may be Podman.
func askEngine(ctx context.Context, program string) (engine, error) {
	var info struct {
		// Docker prints these fields. Some of its releases succeed without a server, and only set ServerErrors.
		OSType, OperatingSystem, Architecture string
		SecurityOptions, ServerErrors         []string
		// Podman prints this one.
		Host struct {
			OS, Arch string
			Security struct{ Rootless bool }
		}
	}
	if err := gotool.Decode(exec.CommandContext(ctx, program, "info", "--format", "{{json .}}"), &info); err != nil {
		return engine{}, err
	}
	if len(info.ServerErrors) > 0 {
		return engine{}, fmt.Errorf("%s info: %s", program, strings.Join(info.ServerErrors, "; "))
	}
	system := cmp.Or(info.OSType, info.Host.OS)
	goNames := strings.NewReplacer("x86_64", "amd64", "aarch64", "arm64")
	arch := goNames.Replace(cmp.Or(info.Architecture, info.Host.Arch))
	if system != "linux" || arch != "amd64" && arch != "arm64" {
		return engine{}, fmt.Errorf("%s runs containers for %s/%s, want linux/amd64 or linux/arm64",
			program, system, arch)
	}
	// Docker Desktop for Linux maps root to the user. Under WSL, it shares the files with their real owners.
	desktop := info.OperatingSystem == "Docker Desktop" && os.Getenv("WSL_DISTRO_NAME") == ""
	rootless := desktop || info.Host.Security.Rootless || slices.Contains(info.SecurityOptions, "name=rootless")
	return engine{program: program, arch: arch, rootless: rootless}, nil
}

// imageFor returns the image that the user has named, or else the official one for a value of GOVERSION. The name
// includes the registry, for which Podman would otherwise ask.
func imageFor(goVersion string) (string, error) {
	if named := os.Getenv(imageVariable); named != "" {
		return named, nil
	}
	release := goVersion
	if i := strings.IndexAny(release, " -"); i >= 0 {
		release = release[:i]
	}
	if !version.IsValid(release) || strings.Contains(goVersion, "devel") {
		return "", fmt.Errorf("there is no official image for %s; name one in %s", goVersion, imageVariable)
	}
	return "docker.io/library/golang:" + strings.TrimPrefix(release, "go"), nil
}
