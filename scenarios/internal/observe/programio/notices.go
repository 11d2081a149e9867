package programio

// This file has the notices that a hunt leaves out if their advice does not apply to the test.

// ReliesOnJournal follows the name of a program in the notice about its missing syncs of directories.
const ReliesOnJournal = " syncs a new file or directory, but not its parent directory. On ext4 and XFS, that sync " +
	"saves the file's creation, but not a later rename, which a power loss can undo. POSIX lets a power loss undo " +
	`the creation too. To test this, set Settings["strict-sync"] to {"true"}`

// DrawnLeader is the notice of a run in which a fault has aimed at a leader that the logs do not show.
const DrawnLeader = `faults at "the leader" hit an inferred or drawn server, since Log.Leads is not set`
