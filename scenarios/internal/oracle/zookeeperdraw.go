package oracle

import (
	"math/rand/v2"
	"strings"
)

// zooKeeperGrammar has the forms of each symbol; a form that is there twice comes twice as often.
//
// It avoids the known differences of ZooKeeper 3.8. c1 and c2 have only watches that fire once, and c3 only lasting
// ones, of one mode for each path; watches are checked on /R, which only c1 watches (ZK-4466). The node that not
// everybody may read is /R/s, where no client watches or calls exists (ZK-2590). A check is in a multi (ZK-2623).
var zooKeeperGrammar = map[string][]string{
	"STEP": {"ANY CREATE", "ANY CREATE", "ANY CREATE", "ANY CHANGE", "ANY CHANGE", "ANY CHANGE", "ANY MULTI",
		"ANY READ", "ANY ACCESS", "ANY SECRET", "ONCE READ watch", "ONCE READ watch", "WATCH", "c1 TOP", "SESSION"},
	"ANY": {"c1", "c2", "c3"}, "ONCE": {"c1", "c2"},
	"PATH": {"/R/a", "/R/a", "/R/a", "/R/b", "/R/b", "/R/a/x", "/R/a/x", "/R/a/y", "/R/b/x", "/R/a/x/z",
		"/R/a/n0000000000", "/R/a/n0000000001"},
	"DATA":    {"1", "22", "333", "4444", `""`, `"\x00null\x00"`},
	"VERSION": {"", "", "", "version 0", "version 1", "version 2"},
	"CREATE": {"create PATH DATA", "create PATH DATA", "create PATH DATA MODE", "create PATH DATA acl ACL",
		"create /R/a/n DATA NUMBERED"},
	"MODE":     {"ephemeral", "ephemeral", "container", "persistent-ttl ttl 9000000ms"},
	"NUMBERED": {"persistent-sequential", "ephemeral-sequential", "persistent-sequential-ttl ttl 9000000ms"},
	"CHANGE":   {"set PATH DATA VERSION", "set PATH DATA VERSION", "delete PATH VERSION", "delete PATH VERSION", "ODD"},
	"ODD": {"create WRONG DATA", "delete WRONG", "set WRONG DATA", "create /R/a/ DATA persistent-sequential",
		"create PATH DATA persistent-ttl ttl 0ms"},
	"WRONG": {"/R/a/", "/R//a", "/R/a/..", "/R/.", `"/R/😀"`, `"/R/é"`},
	"MULTI": {"multi { PART }", "multi { PART ; PART }", "multi { PART ; PART ; PART ; PART }"},
	"PART":  {"CREATE", "CREATE", "CHANGE", "check PATH VERSION"},
	"READ":  {"get PATH", "exists PATH", "children PATH"},
	"ACCESS": {"get-acl PATH", "set-acl PATH VERSION acl ACL", "add-auth ann:secret", "add-auth ann:secret",
		"add-auth bob"},
	"ACL": {"world:anyone:cdrwa", "world:anyone:r ENTRY", "world:anyone:r ENTRY ENTRY"},
	"ENTRY": {"auth::cdrwa", "auth::w", "world:anyone:wa", "world:anyone:cd", "digest:eve:h:a", "digest::h:c",
		"ip:10.0.0.0/8:w", "ip:bogus:r", "digest:eve:r", "world:eve:r"},
	"SECRET": {"create /R/s DATA acl ENTRY", "create /R/s DATA acl ENTRY", "get /R/s", "children /R/s", "get-acl /R/s",
		"set /R/s DATA", "multi { check /R/s }", "delete /R/s"},
	"WATCH": {"c3 add-watch /R/a persistent-recursive", "c3 add-watch LASTING persistent",
		"c3 remove-watches PATH any", "ONCE remove-watches PATH TYPE", "ONCE remove-watches PATH TYPE",
		"ONCE set-watches SEEN data PATH exist PATH child PATH"},
	"LASTING": {"/R/b", "/R/a/x"},
	"TOP": {"children /R watch", "get /R watch", "check-watches /R TYPE", "check-watches /R TYPE",
		"remove-watches /R TYPE"},
	"TYPE": {"data", "children", "any"}, "SEEN": {"0:0", "0:8", "0:20"},
	"SESSION": {"ANY close-session", "ANY connect 90000ms", "ANY connect 900000ms", "ANY sync PATH"},
}

// drawZooKeeper draws a list by zooKeeperGrammar.
func drawZooKeeper(seed uint64, steps int) (l List) {
	random := rand.New(rand.NewPCG(seed, 0))
	for range steps {
		l = append(l, strings.Join(derive("STEP", random), " "))
	}
	return l
}

// derive returns the words of a random form of the symbol. A word without forms stands for itself.
func derive(symbol string, random *rand.Rand) (words []string) {
	forms := zooKeeperGrammar[symbol]
	if forms == nil {
		return []string{symbol}
	}
	for part := range strings.FieldsSeq(forms[random.IntN(len(forms))]) {
		words = append(words, derive(part, random)...)
	}
	return words
}
