//go:build !unix

package sqlitefile

func refusesMappings(string) bool { return false }

func checkAccess(string) error { return nil }
