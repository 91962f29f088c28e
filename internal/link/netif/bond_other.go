//go:build !linux

package netif

// isBondMember is always false: elsewhere the members of a bond have no address.
func isBondMember(string) bool { return false }
