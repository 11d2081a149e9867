// Package pool runs cases in parallel, and scales default numbers of runs to the cost of a system's runs.
package pool
