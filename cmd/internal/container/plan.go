package container

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
)

// plan holds the facts from which the arguments of the engine follow. All paths are those of the host.
type plan struct {
	goos     string
	uid, gid int
	terminal bool
	engine   engine
	image    string
	// name is the name of the container, which is new for each call.
	name string
	// dir is the working directory.
	dir string
	// folders and files list all that the container shares with the host.
	folders, files []string
	// temp is the container's TMPDIR. It is shared, since a failing test leaves its case and its page there.
	temp string
	// binary is the Linux build of schism.
	binary string
	// environ is the environment of this process, and goEnv the result of readGoEnv.
	environ []string
	goEnv   map[string]string
	// start and args are those of the [Command].
	start string
	args  []string
}

// home is the home directory in the container. It is a volume, which keeps the caches of Go and schism. A new volume
// takes the mode of the image's directory, and in the official image every user may write to this one.
const home = "/go"

// arguments returns the arguments of the engine. Docker and Podman take the same ones.
func (p *plan) arguments() []string {
	args := []string{"run", "--rm", "--init", "--interactive", "--name=" + p.name,
		"--platform=linux/" + p.engine.arch, // an emulator would lack seccomp
		"--security-opt=label=disable",      // SELinux would otherwise deny access to the folders
	}
	if p.terminal {
		args = append(args, "--tty")
	}
	volume := "schism-cache"
	// On macOS and Windows, new files belong to the user whose virtual machine writes them.
	if p.goos == "linux" && !p.engine.rootless {
		args = append(args, fmt.Sprintf("--user=%d:%d", p.uid, p.gid))
		volume += fmt.Sprint("-", p.uid)
	}
	args = append(args, mount("volume", volume, home), mount("bind", p.binary, "/usr/local/bin/schism"))
	for _, path := range slices.Concat(p.folders, p.files) {
		args = append(args, mount("bind", path, p.translate(path)))
	}
	args = append(args,
		"--workdir="+p.translate(p.dir),
		"--env=HOME="+home,
		"--env=TMPDIR="+p.translate(p.temp),
		"--env=GOTMPDIR=/tmp", // shared folders are slow
		"--env=GOMODCACHE="+p.translate(p.goEnv["GOMODCACHE"]),
		"--env="+startVariable+"="+p.start,
		// Git refuses a repository that seems to have another owner, as a shared folder may.
		"--env=GIT_CONFIG_COUNT=1", "--env=GIT_CONFIG_KEY_0=safe.directory", "--env=GIT_CONFIG_VALUE_0=*",
	)
	for _, variable := range p.passedVariables() {
		name, _, _ := strings.Cut(variable, "=")
		args = append(args, "--env="+name)
	}
	args = append(args, p.image, "schism", "linux")
	for _, arg := range p.args {
		args = append(args, p.translate(arg))
	}
	return args
}

// mount returns the flag for a mount. Both engines read its value as a line of CSV.
func mount(kind, source, target string) string {
	fields := []string{"type=" + kind, "source=" + source, "target=" + target}
	for i, field := range fields {
		if strings.ContainsAny(field, ",\"\n") {
			fields[i] = `"` + strings.ReplaceAll(field, `"`, `""`) + `"`
		}
	}
	return "--mount=" + strings.Join(fields, ",")
}

var (
	// assignment matches the part of a flag or a variable that precedes its value.
	assignment = regexp.MustCompile(`^[\w.-]+=`)
	// drive matches the beginning of an absolute path on Windows.
	drive = regexp.MustCompile(`^[A-Za-z]:[\\/]`)
)

// cutPath splits a word before the part that may be a path. That part may follow "name=", and the @ of --faults @FILE.
func cutPath(word string) (prefix, path string) {
	prefix = assignment.FindString(word)
	path = word[len(prefix):]

	// The name of a folder may begin with @, too.
	first, _, _ := strings.Cut(strings.ReplaceAll(path, `\`, "/"), "/")
	if strings.HasPrefix(path, "@") && !isDir(first) {
		return prefix + "@", path[1:]
	}
	return prefix, path
}

// translate returns a word for the container. It changes only a Windows path. A word with backslashes may also be a
// pattern, such as Test\d, so it counts as a relative path only if it begins with .\ or ..\, or with the name of a
// folder.
func (p *plan) translate(word string) string {
	if p.goos != "windows" {
		return word
	}

	prefix, value := cutPath(word)
	slashed := strings.ReplaceAll(value, `\`, "/")
	first, _, _ := strings.Cut(value, `\`)
	switch {
	case drive.MatchString(value):
		return prefix + "/" + strings.ToLower(value[:1]) + slashed[2:]
	case isDir(first):
		return prefix + slashed
	}
	return word
}

func isDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
