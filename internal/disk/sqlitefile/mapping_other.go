//go:build !unix

package sqlitefile

func refusesMappings(string) bool { return false }
