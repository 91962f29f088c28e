// Package leasename defines and validates lease names, for the library and for its commands.
package leasename

import (
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/service/engine"
)

// Check returns an error if name is not a valid lease name.
func Check(name string) error {
	_, endpoint, ok := engine.Split(naming.LeaseService + name)
	if !ok || endpoint != "" {
		return fmt.Errorf("lease name %q: expected 1 to 64 ASCII letters, digits, - and _", name)
	}
	return nil
}

// Endpoint returns the full name of an endpoint of a lease's voters.
func Endpoint(name, verb string) string { return naming.LeaseService + name + "." + verb }

// Group returns the group of a lease's voters.
func Group(name string) string { return naming.LeaseGroup + name }

// InGroups returns the leases on which a member of these groups votes.
func InGroups(groups []string) []string {
	var names []string
	for _, group := range groups {
		name, ok := strings.CutPrefix(group, naming.LeaseGroup)
		if ok && Check(name) == nil {
			names = append(names, name)
		}
	}
	return names
}
