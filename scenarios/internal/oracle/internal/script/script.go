// Package script reads the scripts of faults that are played to real servers, and their recordings. The recorder and
// the tests share it. It runs neither a server nor a model.
package script

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"schism/scenarios/internal/builtin/tuning"
)

// The scenarios that have the defaults of the real servers.
const (
	Etcd      = "etcd/defaults"
	ZooKeeper = "zookeeper/defaults"
)

// The numbers of nodes in both scenarios.
const (
	defaultServers = 5
	// Clients is the number of clients.
	Clients = 3
)

// Script holds the arguments of one command "schism run".
type Script struct {
	Name     string
	Scenario string
	Servers  int
	// Settings lists the values of --set, such as "tick=1s".
	Settings []string
	Faults   string
}

var (
	validName = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)
	shellWord = regexp.MustCompile(`'[^']*'|"[^"]*"|\S+`)
	flagValue = regexp.MustCompile(`(--(?:servers|set|seed|faults))=`)
	comment   = regexp.MustCompile(`(?m)^#.*$`)
	lineBreak = regexp.MustCompile(`\n[ \t]+`)
)

// ParseFile reads a list of scripts. Each is a name and the arguments of "schism run". An indented line continues the
// previous one, and a line that begins with # is a comment. The line "draw 1-30" stands for the results of [Draw] with
// these seeds, for both scenarios.
func ParseFile(text string) ([]Script, error) {
	text = comment.ReplaceAllString(text, "")
	text = lineBreak.ReplaceAllString(text, " ")

	var all []Script
	for line := range strings.Lines(text) {
		name, arguments, _ := strings.Cut(strings.TrimSpace(line), " ")
		if name == "" {
			continue
		}
		if name == "draw" {
			drawn, err := drawAll(arguments)
			if err != nil {
				return nil, err
			}
			all = append(all, drawn...)
			continue
		}
		isTaken := slices.ContainsFunc(all, func(s Script) bool { return s.Name == name })
		if isTaken || !validName.MatchString(name) {
			return nil, fmt.Errorf("want a unique name such as z-split, not %q", name)
		}

		s, err := Parse(arguments)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		s.Name = name
		all = append(all, s)
	}
	return all, nil
}

// maxDrawn bounds the seeds of one line, since each script takes minutes to record.
const maxDrawn = 1000

// drawAll returns the scripts for a range of seeds, such as "1-30".
func drawAll(seeds string) (all []Script, err error) {
	from, to, _ := strings.Cut(seeds, "-")
	first, errFirst := strconv.ParseUint(from, 10, 32)
	last, errLast := strconv.ParseUint(to, 10, 32)
	if errFirst != nil || errLast != nil || last < first || last-first >= maxDrawn {
		return nil, fmt.Errorf("draw: want a range of at most %d seeds, such as 1-30, not %q", maxDrawn, seeds)
	}

	for seed := first; seed <= last; seed++ {
		all = append(all, Draw(Etcd, seed), Draw(ZooKeeper, seed))
	}
	return all, nil
}

// Parse reads the arguments of "schism run". It skips --seed, --details and --past-violations, which mean nothing to a
// real server.
func Parse(arguments string) (Script, error) {
	arguments = flagValue.ReplaceAllString(strings.TrimPrefix(arguments, "schism run "), "$1 ")
	words := slices.DeleteFunc(shellWord.FindAllString(arguments, -1), func(w string) bool {
		return w == "--past-violations" || w == "--details"
	})
	if len(words)%2 == 0 {
		return Script{}, errors.New("want a scenario, and then flags with one value each")
	}

	s := Script{Scenario: words[0], Servers: defaultServers}
	for pair := range slices.Chunk(words[1:], 2) {
		value := unquote(pair[1])
		switch pair[0] {
		case "--seed":
		case "--faults":
			s.Faults = value
		case "--set":
			s.Settings = append(s.Settings, value)
		case "--servers":
			n, err := strconv.Atoi(value)
			if err != nil || n < 1 || n > 32 {
				return Script{}, fmt.Errorf("want 1 to 32 servers, not %q", value)
			}
			s.Servers = n
		default:
			return Script{}, fmt.Errorf("want --servers, --set, or --faults with its lines in quotes, not %q", pair[0])
		}
	}
	return s, nil
}

func unquote(word string) string {
	if last := len(word) - 1; last > 0 && word[0] == word[last] && strings.Contains(`'"`, word[:1]) {
		return word[1:last]
	}
	return word
}

// String returns the arguments of "schism run".
func (s Script) String() string {
	text := fmt.Sprintf("%s --servers %d", s.Scenario, s.Servers)
	for _, setting := range s.Settings {
		text += " --set " + setting
	}
	return text + " --faults '" + s.Faults + "'"
}

// defaults holds the settings that the recorder can pass on, with the defaults of the real servers.
var defaults = map[string]map[string]string{
	Etcd:      {"members": "", "election-timeout": "1s", "heartbeat": "100ms"},
	ZooKeeper: {"members": "", "tick": "2s", "init-limit": "10", "sync-limit": "5", "session-timeout": "30s"},
}

// Setting returns the value of a setting, or its default.
func (s Script) Setting(name string) string {
	for _, setting := range s.Settings {
		if value, ok := strings.CutPrefix(setting, name+"="); ok {
			return value
		}
	}
	return defaults[s.Scenario][name]
}

// Duration returns the value of a setting that is a time, and otherwise 0.
func (s Script) Duration(name string) time.Duration {
	d, _ := time.ParseDuration(s.Setting(name))
	return d
}

// Patience returns the time after which a client gives a request up. It is that of the scenario's clients, since an
// answer during an outage depends on it.
func (s Script) Patience() time.Duration {
	if s.Scenario == Etcd {
		return 10 * s.Attempt()
	}
	return 4 * s.Attempt()
}

// Attempt returns the time after which such a client turns from a silent server to the next.
func (s Script) Attempt() time.Duration {
	const least = 500 * time.Millisecond
	if s.Scenario == Etcd {
		return least * tuning.Stretch(s.Duration("heartbeat"), 200*time.Millisecond)
	}
	return least * tuning.Stretch(s.Duration("tick"), 300*time.Millisecond)
}
