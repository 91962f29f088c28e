package zyre

import (
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// ConfigError reports an invalid field of a Config. Config.Check and Start return it;
// use errors.As to match it.
type ConfigError struct {
	Field string // such as Interval, or Peers[1]
	Err   error  // the problem, phrased to follow the field name
}

func (e *ConfigError) Error() string { return "zyre: Config." + e.Field + " " + e.Err.Error() }

// Unwrap returns Err.
func (e *ConfigError) Unwrap() error { return e.Err }

// configError returns the error for a field that has a wrong value.
func configError(field string, value any, want string) error {
	return &ConfigError{field, fmt.Errorf("is %v: expected %s", value, want)}
}

// refused rewords another package's error so that it can follow the field name. kind is a prefix of
// the error text that only states the type of value, and is removed.
func refused(err error, kind string) error {
	return errtext.New("is "+strings.TrimPrefix(err.Error(), kind), err)
}

// fieldError returns the error for element i of a field.
func fieldError(field string, i int, err error) error {
	return &ConfigError{fmt.Sprintf("%s[%d]", field, i), err}
}

// Check validates all fields of cfg except Security and Swim, and returns the error
// that Start would return for them. It does not check the number of groups and headers
// or their total size, and does not access files or the network.
func (cfg Config) Check() error {
	s := &settings{}
	if cfg.Security != nil {
		s.auth = &authorizer{}
	}
	for _, step := range []func(*Config) error{s.checkTexts, s.checkPeriods, s.checkLeaf, s.checkDiscovery, s.checkInbox, s.checkGossip, s.checkLimits} {
		if err := step(&cfg); err != nil {
			return err
		}
	}
	return nil
}
