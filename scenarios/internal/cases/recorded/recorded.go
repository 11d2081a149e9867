// Package recorded lists the settings that schism itself writes into cases, and reads from them. It holds only the
// data; package harness draws and records the values. The settings of the simulated host have a table of their own in
// package programs.
//
// Each setting is an input of a run, or a fact about it. None selects an earlier behaviour of schism.
package recorded

// values holds the values that a case may have for each setting. If they are nil, the code that reads the setting
// checks its value. Names and values stand in saved cases, so only [Translate] can change them.
var values = map[string][]string{
	AsWritten:         boolean,
	BusyClients:       boolean,
	Calls:             nil,
	Dequeues:          {"none", "some", "many"},
	Description:       nil,
	FinalReads:        boolean,
	FollowingChecks:   boolean,
	HardDeadlines:     boolean,
	IdleAtStops:       boolean,
	InferredLeader:    boolean,
	Keys:              nil,
	KnownExits:        nil,
	LeaderByElection:  boolean,
	MaelstromCommand:  nil,
	Pacing:            {Timetable, "pauses"},
	PerClient:         nil,
	PromisedClass:     nil,
	ReadBack:          boolean,
	RecheckingClients: boolean,
	SeedShift:         nil,
	Shapes:            nil,
	ShortWait:         boolean,
	SiteTrip:          nil,
	SkipLate:          boolean,
	Span:              nil,
	TimeScale:         nil,
	ValueSize:         nil,
	YieldingClients:   boolean,
}

var boolean = []string{"true", "false"}

// Find reports whether schism records a setting with the given name, and returns the values that a case may have. They
// are nil if they are no fixed list.
func Find(name string) (allowed []string, isListed bool) {
	allowed, isListed = values[name]
	return allowed, isListed
}
