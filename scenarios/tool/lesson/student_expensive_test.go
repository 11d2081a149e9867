//go:build expensive

package lesson

func init() { randomAttempts = 300 }
