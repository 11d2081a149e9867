package files

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"schism/checker/record"
	"schism/checker/txn"
	"schism/sim/printable"
)

// Model is a specification by which files are judged.
type Model struct {
	Name string
	// Levels lists its levels, the default first. It is empty if the model has no choice of levels.
	Levels []string
	// initial is set if the model takes an initial state.
	initial bool
	// decide is set if package model has the model.
	decide decider
	judge  func(*job, io.Reader) (*Result, error)
}

// Models returns all models.
func Models() []Model {
	return []Model{
		object{initial: true, staleness: true}.named("register"),
		object{initial: true, staleness: true}.named("cas-register"),
		object{initial: true, staleness: true}.named("kv"),
		object{initial: true}.named("multi-register"),
		object{}.named("mutex"),
		object{}.named("queue"),
		object{}.named("set"),
		object{initial: true}.named("counter"),
		object{}.named("log"),
		object{initial: true, decide: judgeBank}.named("bank"),
		object{decide: judgeEtcd}.named("etcd"),
		transactions("list-append", txn.Lists),
		transactions("rw-register", txn.Registers),
		{Name: "raft/kv", judge: judgeStore},
		{Name: "zab/zk", judge: judgeStore},
	}
}

// find returns the model with a name, or nil.
func find(name string) *Model {
	for _, m := range Models() {
		if m.Name == name {
			return &m
		}
	}
	return nil
}

// modelNames returns the names of all models.
func modelNames() (names []string) {
	for _, m := range Models() {
		names = append(names, m.Name)
	}
	return names
}

// Check returns an error if an option is wrong for every file.
func (o *Options) Check() error {
	if _, err := record.ParseFields(o.Fields); err != nil {
		return fmt.Errorf("--fields: %w", err)
	}
	switch m := find(o.Model); {
	case o.Steps < 0:
		return errors.New("--steps must be positive")
	case o.Model == "":
	case m == nil:
		return fmt.Errorf("unknown model %s%s; want one of %s", printable.Excerpt(o.Model),
			printable.Suggest(o.Model, modelNames()), strings.Join(modelNames(), ", "))
	case o.Initial != "" && !m.initial:
		return fmt.Errorf("--init: the model %s has no other initial state than the empty one", o.Model)
	case o.Fields != "" && m.Levels == nil:
		return fmt.Errorf("--fields: the model %s reads only the histories that schism writes", o.Model)
	case o.Level != "" && m.Levels == nil:
		return fmt.Errorf("--level: the model %s has its own level", o.Model)
	case o.Level != "" && !slices.Contains(m.Levels, o.Level):
		return fmt.Errorf("unknown level %s for the model %s%s; want one of %s", printable.Excerpt(o.Level), o.Model,
			printable.Suggest(o.Level, m.Levels), strings.Join(m.Levels, ", "))
	}
	return nil
}
