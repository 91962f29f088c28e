package cli

import (
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/zyre"
)

// UsageError is a mistake of the user on the command line.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return e.Err.Error() }

func (e *UsageError) Unwrap() error { return e.Err }

// Usagef returns a UsageError.
func Usagef(format string, args ...any) error {
	return &UsageError{fmt.Errorf(format, args...)}
}

// CheckValue returns a UsageError if a field of cfg is wrong. name is the flag or
// argument with that value.
func CheckValue(name string, cfg zyre.Config) error {
	if wrong := (*zyre.ConfigError)(nil); errors.As(cfg.Check(), &wrong) {
		return Usagef("%s %w", name, wrong.Err)
	}
	return nil
}
