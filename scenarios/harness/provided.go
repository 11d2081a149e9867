package harness

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"

	"schism/checker"
	"schism/sim"
)

// This file combines the fields that a user sets in a System with the parts of a Setup that schism provides.

// Provided returns y, whose Setup belongs to schism and not to the user. The parts that a Setup returns usually replace
// the fields of the System, but a user who has written no Setup does not expect that. So with the result, such a field
// is added to the part, applied to it, or refused. Call Provided again after wrapping the Setup.
//
// It is exported for schism's own packages only.
func Provided(y System) System {
	original := y
	y.Setup = func(r *Run) System {
		parts := original.Setup(r)
		r.provider = provider{&original, parts, y.Setup}
		return parts
	}
	return y
}

// provider describes a system as schism has made it. Whatever differs from it in a run is the user's. It belongs to the
// run, since only the call of Setup shows whether a user has wrapped schism's Setup, or replaced it.
type provider struct {
	// system is the argument of [Provided], or nil if the run has called no such Setup. parts is the result of that
	// Setup.
	system *System
	parts  System
	// setUp is the Setup of the result of [Provided].
	setUp func(*Run) System
}

// original returns p.system, or an empty System.
func (p *provider) original() *System { return cmp.Or(p.system, &noSystem) }

var noSystem System

// setUpSystem sets h.y to the system of the run.
func (h *host) setUpSystem() {
	h.y = h.system
	if h.y.Setup == nil {
		return
	}

	parts := h.y.Setup(&h.Run)
	h.noticeLateParts(&parts)
	h.y = withParts(h.y, parts)
	if h.Run.provider.system != nil {
		h.addUsersChecks()
		h.applyUsersDeadlines()
		h.refuseUsersMachines()
		h.noticeReplacedViews()
	}
	h.scenario.check(&h.y)
}

// withParts returns y with all parts of run that are set in the place of its own.
func withParts(y, run System) System {
	to := reflect.ValueOf(&y).Elem()
	from := reflect.ValueOf(&run).Elem()
	for i := range to.NumField() {
		if part := from.Field(i); !part.IsZero() {
			to.Field(i).Set(part)
		}
	}
	return y
}

// addUsersChecks adds the checks that the provider's parts have displaced. They come last, so a violation that both
// find keeps its ID.
func (h *host) addUsersChecks() {
	user, provided, y := &h.system, &h.Run.provider.parts, &h.y
	if isDisplaced(user.Observers, provided.Observers, y.Observers) {
		y.Observers = bothObservers(y.Observers, user.Observers)
	}
	if isDisplaced(user.Conformance, provided.Conformance, y.Conformance) {
		y.Conformance = bothObservers(y.Conformance, user.Conformance)
	}
	if judge := y.Judge; isDisplaced(user.Judge, provided.Judge, judge) {
		y.Judge = func(history []sim.Op, budget checker.Budget) []checker.Report {
			return slices.Concat(judge(history, budget), user.Judge(history, budget))
		}
	}
	if pending := y.Pending; isDisplaced(user.Pending, provided.Pending, pending) {
		y.Pending = func(v sim.View) string { return cmp.Or(pending(v), user.Pending(v)) }
	}
}

// isDisplaced reports whether the run has the provider's function in the place of the user's. If a user's own Setup has
// returned a third one, that replaces the field as in any system: it may well call the field itself.
func isDisplaced[F any](user, provided, ofRun F) bool {
	return isSet(user) && isSet(provided) && isSame(provided, ofRun) && !isSame(user, ofRun)
}

func bothObservers(first, second func() []sim.Observer) func() []sim.Observer {
	return func() []sim.Observer { return slices.Concat(first(), second()) }
}

// applyUsersDeadlines applies the user's Bounds and Availability to those of the provider. If a user's Setup has
// changed these, its values stay.
func (h *host) applyUsersDeadlines() {
	user, provided, y := &h.system, &h.Run.provider.parts, &h.y
	if user.Bounds != (checker.Bounds{}) && y.Bounds == provided.Bounds {
		y.Bounds = overlaidBounds(user.Bounds, provided.Bounds)
	}
	if isSet(user.Availability) && isSame(y.Availability, provided.Availability) {
		y.Availability = overlaidAvailability(user.Availability, provided.Availability)
	}
}

// boundsOfServers returns the Bounds of the run. A built-in system derives the growth of the logs from the snapshots
// that it configures, so that bound does not hold for the servers that a user has put in the place of its own.
func (h *host) boundsOfServers() checker.Bounds {
	provided, y := &h.Run.provider.parts, &h.y
	bounds := y.Bounds
	isProvided := bounds.Growth > 0 && bounds.Growth == provided.Bounds.Growth && h.system.Bounds.Growth == 0
	if isProvided && y.HarmOnly && !isSame(y.Server, provided.Server) {
		bounds.Growth = 0
		h.Run.CheckOff("the growth of the logs, since Setup has replaced the servers: restore it with Bounds.Growth")
	}
	return bounds
}

// overlaidBounds returns b with the bounds of base in the place of those that it leaves out. Otherwise a test that sets
// only Leader would demand answers at once, and lose the check of the logs' growth.
//
// The deadlines of base are estimates, which a correct system may miss. So its Baseline stays while any of them does.
func overlaidBounds(b, base checker.Bounds) checker.Bounds {
	if b.Leader == 0 || b.Answer == 0 || b.Converge == 0 {
		b.Baseline = cmp.Or(b.Baseline, base.Baseline)
	}
	b.Leader = cmp.Or(b.Leader, base.Leader)
	b.Answer = cmp.Or(b.Answer, base.Answer)
	b.Converge = cmp.Or(b.Converge, base.Converge)
	if b.Baseline > 0 || base.Baseline == 0 {
		b.Reigns = cmp.Or(b.Reigns, base.Reigns)
	}
	b.Log = cmp.Or(b.Log, base.Log)
	b.Growth = cmp.Or(b.Growth, base.Growth)
	b.All = b.All || base.All
	return b
}

// overlaidAvailability is overlaidBounds for an Availability. The exceptions of base stay, since they are facts about
// the protocol: without Misled, for example, a correct ZAB would fail.
func overlaidAvailability(a, base checker.Availability) checker.Availability {
	if a.Leader == (checker.Allowance{}) || a.Answer == (checker.Allowance{}) || a.Lag == 0 && base.Lag > 0 {
		a.Baseline = cmp.Or(a.Baseline, base.Baseline)
	}
	a.Leader = cmp.Or(a.Leader, base.Leader)
	a.Answer = cmp.Or(a.Answer, base.Answer)
	a.Lag = cmp.Or(a.Lag, base.Lag)
	a.Misled = a.Misled || base.Misled
	a.Moves = a.Moves || base.Moves
	a.Lingers = a.Lingers || base.Lingers
	a.Except = eitherInput(a.Except, base.Except)
	a.Disrupts = eitherInput(a.Disrupts, base.Disrupts)
	return a
}

// eitherInput returns a function that selects the inputs which a or b selects. A nil function selects none.
func eitherInput(a, b func(input any) bool) func(input any) bool {
	switch {
	case a == nil:
		return b
	case b == nil:
		return a
	}
	return func(input any) bool { return a(input) || b(input) }
}

// refuseUsersMachines refuses servers and clients that the run would not build, since it would pass without them.
func (h *host) refuseUsersMachines() {
	user, provided, y := &h.system, &h.Run.provider.parts, &h.y
	forServers := "to test other servers, write a System of your own, with Server and Service"
	forClients := "to choose the operations, use package steps or the line `call` of a schedule; " +
		"for other clients, write a System of your own"
	if user.Protocol.Deployment.IsBuiltIn {
		forServers = "to test other servers, wrap its Setup, and set Server and HarmOnly in the result"
	}
	if user.isWholeProgram() {
		forServers = "set Cluster.Server or Cluster.Nodes"
		forClients = "set Cluster.Clients, which takes a Service or a program of your own"
	}

	refuse := func(field, machines, way string) {
		h.Run.refuse(fmt.Errorf("the field System.%s cannot be used, since this system makes its own %s; %s",
			field, machines, way))
	}
	hasClients := user.Service != nil || user.Client != nil || user.Workload != nil
	switch {
	case user.Server != nil && isSame(y.Server, provided.Server):
		refuse("Server", "servers", forServers)
	case !hasClients || provided.Service == nil || !isSame(y.Service, provided.Service):
	case user.Service != nil:
		refuse("Service", "clients", forClients)
	case user.Client != nil:
		refuse("Client", "clients", forClients)
	default:
		refuse("Workload", "clients", forClients)
	}
}

// noticeReplacedViews names the user's views that the provider's parts have replaced. That hides no bug, since the same
// checks run with the provider's views.
func (h *host) noticeReplacedViews() {
	user, original, y := &h.system, h.Run.provider.system, &h.y
	notice := func(field string, ofUser, ofOriginal, ofRun any) {
		if isOther(ofUser, ofOriginal) && !isSame(ofUser, ofRun) {
			h.Run.noticeUnused(field, "where Setup returns its own")
		}
	}
	notice("Replica", user.Replica, original.Replica, y.Replica)
	notice("Replies", user.Replies, original.Replies, y.Replies)
	notice("Members", user.Members, original.Members, y.Members)
	notice("Topics", user.Topics, original.Topics, y.Topics)
}

// isSet reports whether a part of a System is not the zero value.
func isSet(part any) bool { return part != nil && !reflect.ValueOf(part).IsZero() }

// isOther reports whether a part of a System is set, and differs from the original.
func isOther(part, original any) bool { return isSet(part) && !isSame(part, original) }

// isSame reports whether one part of a System may be a copy of another. Functions are compared by their code, which
// is enough to distinguish one of schism's from a user's function that wraps it.
func isSame(a, b any) bool { return isSameValue(reflect.ValueOf(a), reflect.ValueOf(b)) }

func isSameValue(a, b reflect.Value) bool {
	if !a.IsValid() || !b.IsValid() || a.Type() != b.Type() {
		return !a.IsValid() && !b.IsValid()
	}

	switch a.Kind() {
	case reflect.Func, reflect.Map:
		return a.Pointer() == b.Pointer()
	case reflect.Interface:
		return isSameValue(a.Elem(), b.Elem())
	case reflect.Struct:
		return areSame(a.NumField(), a.Field, b.Field)
	case reflect.Slice, reflect.Array:
		return a.Len() == b.Len() && areSame(a.Len(), a.Index, b.Index)
	}
	return a.Equal(b)
}

// areSame is isSameValue for n pairs of fields or elements.
func areSame(n int, a, b func(int) reflect.Value) bool {
	for i := range n {
		if !isSameValue(a(i), b(i)) {
			return false
		}
	}
	return true
}
