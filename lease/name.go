package lease

import (
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/naming"
)

// voterEndpoint returns the full name of an endpoint of a lease's voters.
func voterEndpoint(name, verb string) string { return naming.LeaseService + name + "." + verb }

// voterGroup returns the group of a lease's voters.
func voterGroup(name string) string { return naming.LeaseGroup + name }

// leasesOfGroups returns the leases on which a member of these groups votes.
func leasesOfGroups(groups []string) []string {
	var names []string
	for _, group := range groups {
		name, ok := strings.CutPrefix(group, naming.LeaseGroup)
		if ok && naming.CheckLease(name) == nil {
			names = append(names, name)
		}
	}
	return names
}
