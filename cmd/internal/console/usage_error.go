package console

import (
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/zyre"
)

// UsageError reports an invalid command line.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return e.Err.Error() }

func (e *UsageError) Unwrap() error { return e.Err }

// Usagef returns a UsageError.
func Usagef(format string, args ...any) error {
	return &UsageError{fmt.Errorf(format, args...)}
}

// CheckValue returns a UsageError if cfg is invalid. name is the flag or argument that supplied the
// value.
func CheckValue(name string, cfg zyre.Config) error {
	if wrong, ok := errors.AsType[*zyre.ConfigError](cfg.Check()); ok {
		return Usagef("%s %w", name, wrong.Err)
	}
	return nil
}

// FlagOf returns the name of the flag that sets a field of zyre.Config, or "" if there is none.
func FlagOf(field string) string { return flagOf[field] }

// flagOf maps each field of zyre.Config to its flag.
var flagOf = map[string]string{
	"Name": "name", "Cluster": "cluster", "Groups": "group", "Contest": "contest", "Headers": "header", "Leaf": "leaf",
	"BeaconPort": "port", "Interval": "interval", "Evasive": "evasive", "Expired": "expired", "Interface": "interface",
	"Listen": "listen", "Peers": "peer", "GossipConnect": "gossip-connect", "GossipBind": "gossip-bind",
	"Swim": "swim", "Swim.Bind": "swim", "Swim.Seeds": "swim-join", "Swim.Key": "swim-key-file",
	"Security.Allow": "allow", "Security.Known": "known",
}
