package reference

var maelstrom = Group{"Nodes for Maelstrom", []Entry{
	{"maelstrom-message",
		"Each line of a node's standard output must be one JSON object with the fields src, dest and body. The " +
			"fields src and dest must name a node, a client or a service.",
		"logging to standard output instead of standard error; a struct without JSON tags; two goroutines that " +
			"print at the same time; sending before init has arrived",
		"the line that the report quotes"},
	{"maelstrom-setup",
		"A node must answer init with init_ok within 10 s. In the workload broadcast, it must then answer topology " +
			"with topology_ok within 5 s.",
		"a reply without in_reply_to; a missing newline; buffered output that is not flushed; a missing handler",
		"the message that the report quotes, and the node's log"},
	{"maelstrom-answer",
		"Each type of request must succeed at least once in a run. If the workload has final reads, at least one " +
			"of them must succeed.",
		"a handler that does not reply, or replies with other fields than the workload defines; a deadlock; a " +
			"cluster that never elects a leader",
		"the last reply that the report quotes, and the nodes' logs and stacks"},
	{"maelstrom-recovery",
		"With the flag --recovery, each type of request must succeed again within 10 s after the last fault, and " +
			"each node must answer its final read.",
		"waiting for ever for a reply that a partition has dropped; a lock that is held during such a wait",
		"the stacks of the nodes, which are saved beside their logs"},
	{"maelstrom-availability",
		"The share of requests that succeed must be at least the value of the flag --availability. In the workload " +
			"echo, every request must succeed.",
		"a node that waits for other nodes before it replies, although it is cut off from them",
		"the request that the report names, and the faults at that time"},
	{"maelstrom-echo",
		"The reply to an echo must contain the value of the request.",
		"a reply that is built from another request; a field that is lost when the request is decoded",
		"the reply that the report quotes"},
	{"maelstrom-unique-ids",
		"No two generate requests may get the same ID.",
		"a counter or a time stamp without the name of the node; a counter that two goroutines increment without " +
			"a lock; a 64-bit integer that is rounded because it passes through a float64",
		"the nodes that gave the two answers"},
}}
