//go:build !linux

package command

// saveAddresses does nothing: only Linux shows the limit on addresses.
func saveAddresses() {}
