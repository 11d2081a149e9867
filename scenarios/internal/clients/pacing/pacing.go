// Package pacing defines the timetable of the clients of a Maelstrom test. The clients and the shrinker share it.
//
// Under recorded.Timetable, the pauses of a client add up to the times of its operations, however long the replies
// take. If the client is busy at such a time, a free one sends the operation to its own server; see [ServerOf]. The
// timetable lasts for Scenario.HealAt, and no other operation is called during that time. With a user's script of
// faults, it lasts as long as without it, or for the span of the script if that is longer.
package pacing

// ServerOf returns the index of the server that belongs to the client with the given index.
func ServerOf(client, servers int) int { return client % servers }
