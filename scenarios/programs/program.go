package programs

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"schism/scenarios/harness"
	"schism/scenarios/programs/internal/build"
	"schism/scenarios/programs/internal/decode"
	"schism/scenarios/programs/internal/node"
)

// Program is a main package with its configuration. Only Package is required.
//
// Args, JoinArgs, Env and Files are templates with these placeholders:
//
//	{name}                           the host name of the node: n2, or c2 for a client
//	{number}, {index}                its number from 1 and from 0: 2, 1
//	{ip}                             its address: 127.0.1.2
//	{size}                           the number of servers
//	{servers:{name}={ip}:80}         the text after the colon for each server, joined by commas
//	{peers:{name}:80}                the same without the node itself
//	{peers(;):{name}}                another separator than the comma
//	{peers...:-peer {name}:80}       as a whole argument: each word for each peer is an argument of its own
//	{first:-bootstrap}               the text for n1 only; if it is a whole argument, the others have none
//	{others:-join=n1:80}             the text for all but n1
//	{new:-init}                      the text for the first start, or with a [Formation] until the server is ready
//	{tls-cert}, {tls-key}, {tls-ca}  the paths of PEM files: a certificate for the node, its key, and their issuer
//	{NAME}                           the value of a setting of the cluster
//
// Another lowercase word in braces is an error; write {{word}} to get {word}. All other braces stay as they are.
type Program struct {
	// Package is the main package as go build would take it: "./cmd/server", "go.etcd.io/etcd/server/v3". With a
	// version, "go.etcd.io/etcd/server/v3@v3.5.4", it is downloaded and built with that release's own dependencies.
	Package string
	// Dir is the directory in which Package is built, and so selects the module. The default is the current one.
	Dir string
	// Tags lists build tags. The program also gets those of GOFLAGS, and the variables that its -ldflags set with -X.
	Tags []string
	// CoverPackages lists patterns of the packages whose statements a hunt with code coverage counts, as for the flag
	// -coverpkg: "github.com/hashicorp/raft/...". The default is the module in Dir, and that of Package.
	CoverPackages []string

	// Args lists the arguments after the name of the command. Saved cases and their pages contain Args and JoinArgs,
	// so put secrets in Env or Files.
	Args []string
	// JoinArgs follow Args once the server was replaced, by [simclient.Replace] or by the fault "replace".
	JoinArgs []string
	// Env lists variables as "NAME=value". The program inherits none, but gets HOME, HOSTNAME, USER and TZ. No
	// artifact has a value, or a hash of it, unless the program prints, sends or writes that value.
	Env []string
	// Files maps the paths of the node's initial files to their content. A path that ends with a slash is a directory.
	// The working directory is the root. Content that is not UTF-8 is no template. As with Env, schism copies the
	// content into no artifact.
	Files map[string]string

	Log    Log
	Limits Limits
	// MayExit allows a server to exit at any time; it is then started again after 500 ms. If it keeps exiting within
	// 2 s, the delay doubles from the ninth exit on, up to 16 s. By default, an exit is a violation unless
	// it follows SIGTERM, a disk fault, or a line of Log.Exits.
	//
	// A sync that a fault has slowed excuses an exit during or just after it, if a timer causes that exit. An exit at a
	// request is excused once the sync has lasted for 500 ms, unless the sync began before the first request.
	//
	// After the last fault, the exits must still come to an end, since the check of recovery needs a write after the
	// last restart. Otherwise a run may have no verdict, or end with liveness-down while the server restarts.
	MayExit bool
	// StopsWithin is the time that a server may take to exit after SIGTERM, at most ten minutes. A server that takes
	// longer has the violation hang:shutdown. Time counts only while all nodes are up and no fault is active, and the
	// count begins anew when another server begins or ends its own shutdown. The default is 90 s, as in systemd. The
	// field has no effect for a client or a dependency.
	StopsWithin time.Duration
	// MayIgnoreSIGTERM lets a server keep running after SIGTERM. It is then killed 10 s later, as in Docker, which
	// counts as a crash. It excludes StopsWithin.
	MayIgnoreSIGTERM bool
	// MayHalt lets a server stay silent after a disk error, for example to wait for its operator. By default, a server
	// that then neither answers, refuses nor exits has the violation hang:silent. With MayHalt, a lock that the server
	// has forgotten to release after a disk error goes unreported too.
	//
	// A crash or a restart can hide that a server was hanging. So if a process seems to hang, schism repeats the run
	// without ending that process, and sends it a write and a read. If it does not answer, that is hang:silent.
	MayHalt bool
	// AllowUnsupported makes a system call that is not simulated fail with ENOSYS. By default it is a violation.
	AllowUnsupported bool
	// AllowHandlerPanics accepts the panics that net/http recovers in a handler. By default they are violations, unless
	// the value is an ordinary error. Hunts name the accepted ones.
	AllowHandlerPanics bool
}

// Limits bounds the resources of one process. A process that exceeds a limit ends the run with a violation.
type Limits struct {
	// Memory bounds the heap, which includes the node's files, in bytes. The default is 1 GiB, the minimum 64 MiB.
	Memory int64
	// Log bounds the standard output and error, in bytes. The default is 16 MiB. It grows to 512
	// times the largest value that the run's workload writes.
	Log int64
	// Step bounds the real CPU time for which the program computes without waiting. The default is 5 s.
	Step time.Duration
	// Goroutines bounds the number of goroutines that exist at once. The default, 0, is no limit. A limit turns a
	// runaway, such as a request that a server forwards to itself, into a violation that shows the most common stack.
	// Leave room, since a healthy server can have over a thousand goroutines while its peers are unreachable.
	Goroutines int
}

const (
	defaultMemory, minMemory = 1 << 30, 64 << 20
	defaultLog               = 16 << 20
	defaultStep              = 5 * time.Second
)

// loggedValues is the number of large values for which the default of Limits.Log has room. A correct leader may log an
// entry each time that it sends it to a follower which is down.
const loggedValues = 512

// compiled is a checked Program. binary is set once it is built.
type compiled struct {
	Program
	patterns node.Patterns
	binary   *build.Binary
	// schema reads the binary at its first call.
	schema decode.SchemaFunc
}

// compile checks p. sample is a node on which its templates are tried.
func compile(p Program, sample scope) (*compiled, error) {
	switch l := p.Limits; {
	case p.Package == "":
		return nil, errors.New(`want a main package in Package, such as "./cmd/server"`)
	case l.Log < 0 || l.Step < 0 || l.Goroutines < 0 || l.Memory != 0 && l.Memory < minMemory:
		return nil, errors.New("want Limits that are not negative, and at least 64 MiB of Memory")
	case p.StopsWithin != 0 && p.MayIgnoreSIGTERM:
		return nil, errors.New("want StopsWithin or MayIgnoreSIGTERM, but not both")
	case p.StopsWithin != 0 && (p.StopsWithin < time.Millisecond || p.StopsWithin > maxStopsWithin):
		return nil, fmt.Errorf("want StopsWithin from 1ms to %v, such as 30 * time.Second, not %v", maxStopsWithin,
			p.StopsWithin)
	}
	patterns, logErr := p.Log.compile()
	p.JoinArgs = slices.Clone(p.JoinArgs)
	p.Args = slices.Clone(p.Args)
	p.Env = slices.Clone(p.Env)
	p.Files = maps.Clone(p.Files)
	c := &compiled{Program: p, binary: new(build.Binary), patterns: patterns}
	c.schema = sync.OnceValue(c.readSchema)
	_, err := c.configure(sample)
	return c, errors.Join(logErr, err)
}

// withRoomInLog raises the default limit on the log of p for the largest value of the run r, and returns p.
func (c *compiled) withRoomInLog(p *node.Program, r *harness.Run) *node.Program {
	if c.Limits.Log == 0 {
		p.LogSize = max(p.LogSize, loggedValues*int64(harness.LargestValueOf(r)))
	}
	return p
}

// builds maps each build.Source to a function that builds it once.
var builds sync.Map

func (c *compiled) build() (err error) {
	if c.Dir, err = filepath.Abs(c.Dir); err == nil {
		c.binary, err = c.buildWith(instruments{})
	}
	return err
}

// buildWith returns the binary of c with the given instruments. It must follow a call of build.
func (c *compiled) buildWith(i instruments) (*build.Binary, error) {
	s := build.Source{Package: c.Package, Dir: c.Dir, Tags: strings.Join(c.Tags, ","), Race: i.race, Cover: i.cover,
		Assertions: true}
	if i.cover {
		s.CoverPackages = strings.Join(c.CoverPackages, ",")
	}
	once, _ := builds.LoadOrStore(s, sync.OnceValues(func() (*build.Binary,
		error) {
		return build.Shared(s, os.Stderr)
	}))
	return once.(func() (*build.Binary, error))()
}

// configure expands the templates for one node.
func (c *compiled) configure(s scope) (*node.Program, error) {
	s.files = s.systemFiles()
	p := &node.Program{
		Binary: c.binary, Args: []string{c.binary.Name}, Files: s.files, Patterns: c.patterns,
		Memory: cmp.Or(c.Limits.Memory, defaultMemory), LogSize: cmp.Or(c.Limits.Log, defaultLog),
		StepTime: cmp.Or(c.Limits.Step, defaultStep), MayExit: c.MayExit, AllowUnsupported: c.AllowUnsupported,
		AllowHandlerPanics: c.AllowHandlerPanics, Schema: c.schema, StopsWithin: c.stopBound(),
		MaxGoroutines: c.Limits.Goroutines, MayHalt: c.MayHalt,
	}
	var errs []error
	expand := func(field, template string) string {
		text, err := s.expand(template)
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", field, err))
		}
		return text
	}
	for _, arg := range c.Args {
		if list, ok := asSeparateArguments(arg); ok {
			p.Args = append(p.Args, strings.Fields(expand("Args", list))...)
		} else if text := expand("Args", arg); text != "" || !isCondition.MatchString(arg) {
			p.Args = append(p.Args, text)
		}
	}
	for _, arg := range c.JoinArgs {
		if list, ok := asSeparateArguments(arg); ok {
			p.JoinArgs = append(p.JoinArgs, strings.Fields(expand("JoinArgs", list))...)
		} else {
			p.JoinArgs = append(p.JoinArgs, expand("JoinArgs", arg))
		}
	}
	for i, variable := range slices.Backward(c.Env) { // Go uses the first of two variables with one name
		p.Env = append(p.Env, expand("Env", variable))
		if strings.Index(variable, "=") < 1 { // the text may be a secret, so the error does not quote it
			errs = append(errs, fmt.Errorf("want NAME=value in Env[%d]", i))
		}
	}
	p.Env = append(p.Env, "HOME=/", "HOSTNAME="+s.name(), "USER=root", "TZ=UTC")
	if c.binary.Assertions {
		p.Env = append(p.Env, node.AssertionOutput)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Files)) {
		file := path.Clean("/" + expand("Files", name))
		content := c.Files[name]
		if strings.HasSuffix(name, "/") {
			file += "/"
		}
		if utf8.ValidString(content) {
			content = expand("Files: "+name, content)
		}
		p.Files[file] = content
	}
	return p, errors.Join(append(errs, checkFiles(p.Files))...)
}

// checkFiles returns an error if a path is both a file and a directory.
func checkFiles(files map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		for dir := name; dir != "/"; {
			dir = path.Dir(dir)
			if _, isFile := files[dir]; isFile {
				return fmt.Errorf("%s in Files is both a file and a directory", dir)
			}
		}
	}
	return nil
}
