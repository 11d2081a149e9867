// Planted is the program in which the zoo plants bugs by editing the source. Unlike the command schism, it links
// nothing for whole programs or for files of histories, which Go would have to compile again after such an edit.
//
//	planted SCENARIO SEEDS   prints the seed and the ID of the first finding, or "0 clean"
//	planted FILE             prints the result of a saved case
//
// Settings for five servers may follow the name in SCENARIO, as in "raft/kv/swarm commit-quorum=2".
package main

import "schism/scenarios/tool"

import (
	"context"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strings"

	"schism/scenarios"
)

func main() {
	debug.SetGCPercent(tool.HuntGCPercent)
	if len(os.Args) == 2 {
		saved := scenarios.CorpusCase{File: os.Args[1], Case: must(scenarios.ReadCase(os.Args[1]))}
		fmt.Println(must(saved.Check(context.Background(), false)).Summary())
		return
	}

	o := scenarios.HuntOptions{Seeds: must(scenarios.ParseSeeds(os.Args[2])), Workers: 1, NoRepeat: true}
	r := scenarios.HuntAll(context.Background(), scenarios.Table{scenario(os.Args[1])}, o)
	switch {
	case r.Runs == 0:
		log.Fatal("the hunt has made no run")
	case len(r.Findings) == 0:
		fmt.Println(0, scenarios.Clean)
	default:
		fmt.Println(r.Findings[0].Seed, r.Findings[0].ID)
	}
}

func scenario(text string) *scenarios.Scenario {
	words := strings.Fields(text)
	s := scenarios.Must(words[0])
	for _, setting := range words[1:] {
		name, value, _ := strings.Cut(setting, "=")
		s = s.WithServers(5).WithSetting(name, value)
	}
	return s
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
