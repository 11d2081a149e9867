package oracle

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/zab/zkapi"
)

// twins are the services with a simulated server in the place of the real one.
func twins() []Service {
	return []Service{Etcd(func() (EtcdMember, error) { return SimulatedEtcd(), nil }), ZooKeeper(SimulatedZooKeeper())}
}

func recorded(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestServicesGiveTheAnswersOfTheRealServers(t *testing.T) {
	for _, s := range twins() {
		want := recorded(t, s.Name)
		got, err := Answered(want, func(l List) (Transcript, error) {
			played, err := s.Simulated(l)
			for _, r := range played.Reports {
				if r.Verdict != checker.Valid {
					t.Errorf("%v: %.300v", l, r)
				}
			}
			return played, err
		})
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%v, -%s +schism:\n%s", err, s.Name, diff)
		}
	}
}

func TestMembersWithoutAQuorumAnswerAsTheRealOnes(t *testing.T) {
	got, err := EtcdTable(SimulatedEtcdTrio())
	if diff := cmp.Diff(recorded(t, "etcd-quorum"), got); err != nil || diff != "" {
		t.Errorf("%v, -etcd +schism:\n%s", err, diff)
	}
	got, err = ZooKeeperTable(SimulatedZooKeeperTrio())
	if diff := cmp.Diff(recorded(t, "zookeeper-quorum"), got); err != nil || diff != "" {
		t.Errorf("%v, -zookeeper +schism:\n%s", err, diff)
	}
}

func TestRandomListsCanBePlayedAndAreAccepted(t *testing.T) {
	for _, s := range twins() {
		if steps, err := s.Hunt(t.Context(), Sample{Lists: 50, Steps: 50, Workers: 1}); err != nil || steps != 2500 {
			t.Errorf("%s: %d steps: %v", s.Name, steps, err)
		}
	}
}

// miscounting is a member whose deletes count one key too many.
type miscounting struct{ EtcdMember }

func (m miscounting) Call(op *kvapi.Op) (kvapi.Output, error) {
	out, err := m.EtcdMember.Call(op)
	if out.Deleted > 0 {
		out.Deleted++
	}
	return out, err
}

func TestDifferenceIsFoundAndShrunk(t *testing.T) {
	s := Etcd(func() (EtcdMember, error) { return miscounting{SimulatedEtcd()}, nil })
	_, err := s.Hunt(t.Context(), Sample{Lists: 50, Steps: 50, Workers: 1})
	if d, ok := errors.AsType[*Difference](err); !ok || len(d.List) > 3 || !strings.Contains(d.Why, "deleted 2") {
		t.Errorf("got %v", err)
	}
}

func TestMistakeOfBothSidesIsFoundByTheSpecification(t *testing.T) {
	s := Etcd(func() (EtcdMember, error) { return miscounting{SimulatedEtcd()}, nil })
	s.Simulated = func(l List) (Transcript, error) { return s.Real(l, nil) }
	if d, err := s.Compare(List{"put a 1", "delete a"}); d == nil || !strings.Contains(d.Why, "specification") {
		t.Errorf("got %v, %v", d, err)
	}
}

// The comparison leaves out orders that servers do not promise. schism must not keep them either.
func TestChildrenAndTheirEndsComeInNoOrder(t *testing.T) {
	server := SimulatedZooKeeper()
	owner, watcher := zooKeeperClient{server: server}, zooKeeperClient{server: server}
	call := func(c *zooKeeperClient, text string) *zkapi.Output {
		op, wrong := zkapi.ParseOp(text)
		out, err := c.call(&op)
		if err := errors.Join(wrong, err); err != nil {
			t.Fatal(err)
		}
		return out
	}
	for range 12 {
		call(&owner, "create /n 1 ephemeral-sequential")
	}
	children := call(&watcher, "children /").Children
	call(&watcher, "add-watch / persistent-recursive")
	call(&owner, "close-session")
	events, err := watcher.takeEvents()
	if err != nil || slices.IsSorted(children) || slices.IsSorted(events) {
		t.Errorf("%v: children %v, events %v", err, children, events)
	}
}
