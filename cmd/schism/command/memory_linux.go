package command

import (
	"os"
	"syscall"
)

// saveAddresses starts the program again with one arena for the C library, if its addresses are limited. By default,
// glibc reserves 64 MiB for each thread until no addresses are left for Go's heap, and no bound on the memory can then
// prevent a crash. The library reads the variable only when a process starts.
func saveAddresses() {
	const variable = "MALLOC_ARENA_MAX"
	_, limited := addressLimit(os.DirFS("/"))
	_, set := os.LookupEnv(variable)
	if limited && !set {
		// If this fails, the process continues as it is.
		syscall.Exec("/proc/self/exe", os.Args, append(os.Environ(), variable+"=1"))
	}
}
