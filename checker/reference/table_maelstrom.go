package reference

var maelstrom = Group{"Nodes for Maelstrom", []Entry{
	{"maelstrom-message", "A node printed a line that is not a valid message",
		"Each line of a node's standard output must be one JSON object with the fields src, dest and body. The " +
			"fields src and dest must name a node, a client or a service.",
		"logging to standard output instead of standard error; a struct without JSON tags; two goroutines that " +
			"print at the same time; sending before init has arrived",
		"the line that the report quotes"},
	{"maelstrom-setup", "A node did not acknowledge its setup",
		"A node must answer init with init_ok within 10 s. In the workload broadcast, it must then answer topology " +
			"with topology_ok within 5 s.",
		"a reply without in_reply_to; a missing newline; buffered output that is not flushed; a missing handler",
		"the message that the report quotes, and the node's log"},
	{"maelstrom-answer", "Requests of one type did not succeed",
		"Each type of request must succeed at least once in a run. If the workload has final reads, at least one " +
			"of them must succeed.",
		"a handler that does not reply, or replies with other fields than the workload defines; a deadlock; a " +
			"cluster that never elects a leader",
		"the last reply that the report quotes, and the nodes' logs and stacks"},
	{"maelstrom-recovery", "The nodes did not serve again after the last fault",
		"With the flag --recovery, each type of request must succeed again within 10 s after the last fault, and " +
			"each node must answer its final read.",
		"waiting for ever for a reply that a partition has dropped; a lock that is held during such a wait",
		"the stacks of the nodes, which are saved beside their logs"},
	{"maelstrom-availability", "Too few requests succeeded",
		"The share of requests that succeed must be at least the value of the flag --availability. In the workload " +
			"echo, every request must succeed.",
		"a node that waits for other nodes before it replies, although it is cut off from them",
		"the request that the report names, and the faults at that time"},
	{"maelstrom-echo", "A node echoed another value than it was sent",
		"The reply to an echo must contain the value of the request.",
		"a reply that is built from another request; a field that is lost when the request is decoded",
		"the reply that the report quotes"},
	{"maelstrom-unique-ids", "Two requests got the same ID",
		"No two generate requests may get the same ID.",
		"a counter or a time stamp without the name of the node; a counter that two goroutines increment without " +
			"a lock; a 64-bit integer that is rounded because it passes through a float64",
		"the nodes that gave the two answers"},
	{"maelstrom-kafka-offset", "A log had different messages at one offset",
		"Within a key, all sends and polls must agree on the message at each offset.",
		"nodes that count offsets by themselves; reading and then writing a counter without a lock or a " +
			"compare-and-set; a poll that numbers its messages from 0",
		"the nodes that gave the answers"},
	{"maelstrom-kafka-duplicate", "A message appeared at different offsets",
		"Within a key, a message must have only one offset.",
		"retrying a send that has already taken effect; a send and a poll that number the messages differently",
		"the messages between the nodes that carry the value"},
	{"maelstrom-kafka-unsent", "A poll returned a message that was refused or never sent",
		"A poll must return only messages that were sent to that key, and whose send has not definitely failed.",
		"answering a timeout with a definite error; returning 0 for an offset that is reserved, but not yet " +
			"written",
		"the reply that the report quotes, and the reply to the send"},
	{"maelstrom-kafka-send-order", "A client's later message got an earlier offset",
		"The messages that a client sends to a key must get rising offsets.",
		"filling gaps in a log; taking offsets from a stale counter",
		"the code that chooses an offset"},
	{"maelstrom-kafka-poll-order", "A poll repeated an offset or went backwards",
		"The offsets of a key must rise within a poll, and from a client's poll to its next poll, unless the " +
			"client returns to the start of the log.",
		"iterating over a map; ignoring the offset in the request",
		"the request and the reply that the report quotes"},
	{"maelstrom-kafka-skip", "A poll skipped a message",
		"A client must get every message between the offsets that it gets, within a poll and from one poll to " +
			"the next.",
		"passing over an offset that is reserved, but not yet written or replicated; starting after the " +
			"requested offset instead of at it",
		"the send of the skipped message, which may overlap the poll"},
	{"maelstrom-kafka-lost", "No poll returned an acknowledged message",
		"Some poll must return each acknowledged message. At the end of a run, every key is polled from the " +
			"offset 0.",
		"overwriting a log with a stale copy; leaving out the first or the last message of a log",
		"the send of the message, and the final polls of its key"},
}}
