package hashicorpraft

import "schism/scenarios/services"

// Choose the built-in service that fits your state machine, or replace it by a scenarios.ServiceOf with your own
// operations and judge.

// service appends to two lists, and reads them. Unlike a put, an append never overwrites the evidence of a lost write.
var service = services.Workload{Model: "log", Keys: []int{2}}.Service()
