package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

const enqueueTimeout = time.Second

// server performs the operation in the body of each request. The status 503 means that the operation has no effect;
// the header Leader may then name the server to ask. After the status 500 the outcome is unknown.
type server struct {
	id          raft.ServerID
	raft        *raft.Raft
	fsm         fsm
	logged      *logged
	prepareRead func(*server) error
	// caughtUp is the last term in which this server has completed a barrier.
	caughtUp atomic.Uint64
}

func (s *server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	op, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	switch result, err := s.do(string(op)); {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress),
		errors.Is(err, raft.ErrEnqueueTimeout):
		if _, leader := s.raft.LeaderWithID(); leader != s.id {
			w.Header().Set("Leader", string(leader))
		}
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		_ = json.NewEncoder(w).Encode(result)
	}
}

func (s *server) do(op string) (any, error) {
	switch task, isTask := strings.CutPrefix(op, "raft "); {
	case s.raft.State() != raft.Leader:
		return nil, raft.ErrNotLeader
	case isTask:
		var errs []error
		for step := range strings.SplitSeq(task, " and ") {
			errs = append(errs, s.begin(step))
		}
		return nil, errors.Join(errs...)
	case s.fsm.IsQuery(op):
		if err := s.prepareRead(s); err != nil {
			return nil, err
		}
		return s.fsm.Query(op), nil
	}
	applied := s.raft.Apply([]byte(op), enqueueTimeout)
	if err := applied.Error(); err != nil {
		return nil, err
	}
	return applied.Response(), nil
}

// begin starts an operator's task, such as "remove n2". It does not wait for the result, which the library logs.
func (s *server) begin(task string) error {
	verb, name, _ := strings.Cut(task, " ")
	switch id := raft.ServerID(name); verb {
	case "snapshot":
		go s.raft.Snapshot()
	case "transfer":
		log.Print("transferring the leadership")
		go s.raft.LeadershipTransfer()
	case "add-voter":
		go s.raft.AddVoter(id, address(id), 0, enqueueTimeout)
	case "add-nonvoter":
		go s.raft.AddNonvoter(id, address(id), 0, enqueueTimeout)
	case "demote":
		go s.raft.DemoteVoter(id, 0, enqueueTimeout)
	case "remove":
		go func() { // the checks must learn that the server need not catch up, also if no command follows
			if removal := s.raft.RemoveServer(id, 0, enqueueTimeout); removal.Error() == nil {
				s.logged.printMembers(removal.Index())
			}
		}()
	default:
		return errors.New("unknown task " + verb)
	}
	return nil
}
