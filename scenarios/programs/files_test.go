//go:build expensive && linux

package programs_test

import (
	"regexp"
	"testing"
)

func TestProgramsKeepHolesAndAttributes(t *testing.T) {
	for faults, want := range map[string]string{
		"2s crash n1":             "4096 of 12288 bytes in 40 sectors, owner 7, accessed 5, modified 6",
		"2s crash n1 losing 100%": "8192 of 12288 bytes in 48 sectors, owner 7, accessed 5, modified 6",
	} {
		c := pair(probe("files"))
		c.Settings["lag"] = []string{"0s"}
		contains(t, play(t, c, faults+";3s restart n1").Attachments["n1.log"], want)
	}
}

func TestProgramsListInTheOrderOfTheirNode(t *testing.T) {
	c := pair(probe("listing"))
	c.Settings["disk.listing"] = []string{"hashed"}
	logs := play(t, c, "2s crash n1;3s restart n1").Attachments
	orders := regexp.MustCompile(`\[[a-l ]+\]`).FindAllString(logs["n1.log"].String()+logs["n2.log"].String(), -1)
	if len(orders) != 3 || orders[0] != orders[1] || orders[0] == orders[2] {
		t.Errorf("got %v, want one order for both incarnations of n1, and another for n2", orders)
	}
}
