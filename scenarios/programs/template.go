package programs

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

// scope is the node for which templates are expanded.
type scope struct {
	id               sim.NodeID
	servers, clients []sim.NodeID
	dependencies     dependencies
	settings         map[string]string
	// isNew selects the text of {new:...}.
	isNew bool
	// files holds the initial files of the node. Placeholders add those that they name.
	files map[string]string
}

// name returns the host name of the node.
func (s scope) name() string {
	if d := s.dependencies.of(s.id); d != nil {
		return d.nameOf(s.id)
	}
	return s.id.String()
}

// group returns the nodes that {servers} lists. For a dependency, these are its own instances.
func (s scope) group() []sim.NodeID {
	if d := s.dependencies.of(s.id); d != nil {
		return d.nodes
	}
	return s.servers
}

// number returns the value of {number}.
func (s scope) number() int {
	if s.id.IsDependency() {
		return slices.Index(s.group(), s.id) + 1
	}
	return s.id.Number()
}

// holder returns the subject of the node's certificate.
func (s scope) holder() holder {
	if d := s.dependencies.of(s.id); d != nil {
		return holder{id: s.id, name: s.name(), host: d.Host}
	}
	return holder{id: s.id}
}

// placeholders lists the words that scope.value and scope.list define.
var placeholders = []string{"name", "number", "index", "ip", "size", "servers", "peers", "tls-cert", "tls-key",
	"tls-ca"}

// tempDir is the result of os.TempDir in a program.
const tempDir = "/tmp"

const word = `[a-z][a-z0-9-]*`

// placeholder matches an escaped word, a word, the start of a list with its separator, or the start of a condition. A
// condition has no space after its colon, unlike a mapping in YAML.
var placeholder = regexp.MustCompile(`\{(\{` + word + `\})\}|\{(` + word + `)\}|` +
	`\{(servers|peers)(\([^)]*\))?:|\{(first|others|new):\S`)

// isCondition matches a template that begins with a condition.
var isCondition = regexp.MustCompile(`^\{(first|others|new):`)

// separateArguments matches the beginning of an argument that stands for several: "{peers...:-peer {name}:7000}".
var separateArguments = regexp.MustCompile(`^\{(servers|peers)\.\.\.:`)

// asSeparateArguments returns a template whose words are the arguments for which the given one stands. It returns false
// for an ordinary argument.
func asSeparateArguments(argument string) (template string, ok bool) {
	return separateArguments.ReplaceAllString(argument, "{${1}( ):"), separateArguments.MatchString(argument)
}

func (s scope) expand(template string) (string, error) {
	var b strings.Builder
	for {
		m := placeholder.FindStringSubmatch(template)
		if m == nil {
			return b.String() + template, nil
		}
		before, rest, _ := strings.Cut(template, m[0])
		text := m[1]
		err := error(nil)
		switch {
		case m[2] != "":
			text, err = s.value(m[2])
		case m[3] != "":
			text, rest, err = s.list(m[3], cmp.Or(m[4], "(,)"), rest)
		case m[5] != "":
			text, rest, err = s.condition(m[5], template[len(before)+len("{:")+len(m[5]):])
		}
		if err != nil {
			return "", err
		}
		b.WriteString(before + text)
		template = rest
	}
}

func (s scope) value(name string) (string, error) {
	switch name {
	case "name":
		return s.name(), nil
	case "number":
		return strconv.Itoa(s.number()), nil
	case "index":
		return strconv.Itoa(s.number() - 1), nil
	case "ip":
		return node.IP(s.id), nil
	case "size":
		return strconv.Itoa(len(s.group())), nil
	case "servers", "peers":
		return s.expand("{" + name + ":{name}}")
	case "tls-cert", "tls-key", "tls-ca":
		file := fmt.Sprintf("/etc/schism/%s-%s.pem", s.id, name)
		s.files[file] = credentials(s.holder())[name]
		return file, nil
	}
	if value, ok := s.settings[name]; ok {
		return value, nil
	}
	known := slices.Concat(placeholders, slices.Sorted(maps.Keys(s.settings)))
	return "", fmt.Errorf("unknown placeholder {%s}: want one of %s; write {{%[1]s}} for the text itself", name,
		strings.Join(known, ", "))
}

// enclosed returns the beginning of a template up to its unmatched closing brace, and the text after that. name is that
// of the placeholder which the brace closes.
func enclosed(name, template string) (inner, rest string, err error) {
	depth := 1
	end := strings.IndexFunc(template, func(r rune) bool {
		switch r {
		case '{':
			depth++
		case '}':
			depth--
		}
		return depth == 0
	})
	if end < 0 {
		return "", "", fmt.Errorf("{%s: has no closing brace", name)
	}
	return template[:end], template[end+1:], nil
}

// condition expands the enclosed part of a template if the named condition holds for the node.
func (s scope) condition(name, template string) (text, rest string, err error) {
	if text, rest, err = enclosed(name, template); err == nil {
		text, err = s.expand(text)
	}
	isFirst := s.id == s.group()[0]
	if holds := map[string]bool{"first": isFirst, "others": !isFirst, "new": s.isNew}; !holds[name] {
		text = ""
	}
	return text, rest, err
}

// list expands the enclosed part of a template for all servers or all peers. The separator is in parentheses.
func (s scope) list(of, separator, template string) (text, rest string, err error) {
	if template, rest, err = enclosed(of, template); err != nil {
		return "", "", err
	}
	var items []string
	for _, id := range s.group() {
		other := s
		other.id = id
		item, err := other.expand(template)
		if err != nil {
			return "", "", err
		}
		if of == "servers" || id != s.id {
			items = append(items, item)
		}
	}
	return strings.Join(items, separator[1:len(separator)-1]), rest, nil
}

// systemFiles returns the files that every node has.
func (s scope) systemFiles() map[string]string {
	hosts := "127.0.0.1 localhost\n"
	for _, id := range slices.Concat(s.servers, s.clients) {
		hosts += node.IP(id) + " " + id.String() + "\n"
	}
	for _, d := range s.dependencies {
		for _, id := range d.nodes {
			names := slices.Compact([]string{d.nameOf(id), d.Host})
			hosts += node.IP(id) + " " + strings.Join(names, " ") + "\n"
		}
	}
	return map[string]string{"/etc/hosts": hosts, "/etc/nsswitch.conf": "hosts: files\n", tempDir + "/": ""}
}
