// Package tuning lists the settings of the built-in Raft and ZAB servers. The teaching page shows some of them as
// switches, random scenarios draw some, and a user can choose them with --set.
//
// The package must not import the harness, since the small engine of the teaching page does without it.
package tuning

import (
	"reflect"
	"slices"
	"time"
)

// Row describes one setting of servers whose configuration has the type C. It is either a timeout, or a switch that is
// off by default. Its name stands in saved cases and in links, so it never changes.
type Row[C any] struct {
	Name string
	// Text describes a switch in the menu of the teaching page. The page leaves out the rows without one.
	Text string
	// Breaks is set if the switch makes the protocol wrong.
	Breaks bool
	// A random scenario turns the switch on in one of OneIn runs; 0 means never.
	OneIn int
	// IsLimit is set if the switch makes a limit so small that ordinary runs reach it all the time.
	IsLimit bool
	// TurnOn applies a switch. It is nil for a timeout.
	TurnOn func(*C)

	// A timeout has the default value usual. A user may choose least to most.
	usual, least, most time.Duration
	setTimeout         func(*C, time.Duration)
}

// Table lists the settings of one protocol in the order in which they are drawn and applied. The place of a row selects
// its random numbers, so a new row with OneIn must follow all others.
type Table[C any] []Row[C]

// Find returns the row with the given name, or nil.
func (t Table[C]) Find(name string) *Row[C] {
	if i := slices.IndexFunc(t, func(r Row[C]) bool { return r.Name == name }); i >= 0 {
		return &t[i]
	}
	return nil
}

// Draws returns the values besides false from which a run draws the switch. OneIn must be at least 2.
func (r *Row[C]) Draws() []bool {
	others := make([]bool, r.OneIn-1)
	others[r.OneIn-2] = true
	return others
}

// Requests holds the settings that a user has given one run.
type Requests interface {
	Switch(name string) (isOn, isGiven bool)
	Timeout(name string, usual, least, most time.Duration) (value time.Duration, isGiven bool)
	Text(name, usual, example string) string
	HasChosen(name string) bool
	Reject(name, reason string)
	Warn(text string)
}

// Choice holds the settings of one run.
type Choice[C any] struct {
	// Drawn lists the switches that the scenario draws, and that are on.
	Drawn []*Row[C]
	// requested lists the settings that a user has given.
	requested []request[C]
	// members is the value of the setting Members, if hasMembers is set.
	members    string
	hasMembers bool
}

type request[C any] struct {
	*Row[C]
	isOff   bool
	timeout time.Duration
}

// Reset prepares c for another run.
func (c *Choice[C]) Reset() {
	c.Drawn = c.Drawn[:0]
	c.requested = c.requested[:0]
	c.hasMembers = false
}

// AddDrawn adds a switch that the scenario draws. If the user has chosen its value, it is a request too, since the
// scenario's own changes would otherwise override it.
func (c *Choice[C]) AddDrawn(r *Row[C], isOn bool, user Requests) {
	if isOn {
		c.Drawn = append(c.Drawn, r)
	}
	if user.HasChosen(r.Name) {
		c.requested = append(c.requested, request[C]{Row: r, isOff: !isOn})
	}
}

// Offer adds the setting of a row, if the user has given it.
func (c *Choice[C]) Offer(r *Row[C], user Requests) {
	if r.TurnOn == nil {
		if value, isGiven := user.Timeout(r.Name, r.usual, r.least, r.most); isGiven {
			c.requested = append(c.requested, request[C]{Row: r, timeout: value})
		}
		return
	}

	isOn, isGiven := user.Switch(r.Name)
	if isGiven {
		c.requested = append(c.requested, request[C]{Row: r, isOff: !isOn})
	}
	if isOn && r.Breaks {
		user.Warn("the setting " + r.Name + " breaks a rule of the protocol, so a violation need not be a bug")
	}
}

// OfferTimeout adds the timeout of a row with the user's value, or else with the scenario's own default, usual.
func (c *Choice[C]) OfferTimeout(r *Row[C], usual time.Duration, user Requests) {
	value, _ := user.Timeout(r.Name, usual, r.least, r.most)
	c.requested = append(c.requested, request[C]{Row: r, timeout: value})
}

// Imply turns a switch on, unless the user has given it.
func (c *Choice[C]) Imply(row *Row[C]) {
	if !slices.ContainsFunc(c.requested, func(r request[C]) bool { return r.Name == row.Name }) {
		c.requested = append(c.requested, request[C]{Row: row})
	}
}

// HasRequests reports whether the user has given a setting.
func (c *Choice[C]) HasRequests() bool { return len(c.requested) > 0 }

// Has reports whether the named switch is on, or the named timeout is given.
func (c *Choice[C]) Has(name string) bool {
	return slices.ContainsFunc(c.Drawn, func(r *Row[C]) bool { return r.Name == name }) ||
		slices.ContainsFunc(c.requested, func(r request[C]) bool { return r.Name == name && !r.isOff })
}

// Breaks reports whether a switch makes the protocol wrong.
func (c *Choice[C]) Breaks() bool {
	return slices.ContainsFunc(c.requested, func(r request[C]) bool { return r.Breaks && !r.isOff })
}

// ApplyDrawn turns the drawn switches on.
func (c *Choice[C]) ApplyDrawn(config *C) {
	for _, r := range c.Drawn {
		r.TurnOn(config)
	}
}

// ApplyRequested applies the user's settings. They must follow the scenario's own changes, which they override.
func (c *Choice[C]) ApplyRequested(config *C) {
	for _, r := range c.requested {
		if r.TurnOn == nil {
			r.setTimeout(config, r.timeout)
		} else if !r.isOff {
			r.TurnOn(config)
		}
	}
}

// RejectIgnored rejects each switch that the user has turned off, and that the scenario's own changes turn on. config
// is the intended configuration, and mutate, which may be nil, plants the scenario's bug.
func (c *Choice[C]) RejectIgnored(config C, mutate func(*C), user Requests) {
	if mutate != nil {
		mutate(&config)
	}
	for _, r := range c.requested {
		if !r.isOff {
			continue
		}
		turnedOn := config
		r.TurnOn(&turnedOn)
		if reflect.DeepEqual(config, turnedOn) {
			user.Reject(r.Name, "it is always true in this scenario")
		}
	}
}

// Stretch returns the factor for fixed waits that suit a timeout of up to suited. It is 1 within that range.
func Stretch(timeout, suited time.Duration) time.Duration { return (timeout-1)/suited + 1 }

// ownRules replaces *rules, which may be nil or shared, by a copy that a switch can change, and returns that copy.
func ownRules[R any](rules **R) *R {
	own := new(R)
	if *rules != nil {
		*own = **rules
	}
	*rules = own
	return own
}
