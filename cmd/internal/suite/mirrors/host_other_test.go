//go:build long && unix && !linux

package mirrors

func enterHost() {}
