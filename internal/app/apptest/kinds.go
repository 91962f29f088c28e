package apptest

import (
	"fmt"
	"slices"
	"strings"
)

// A Kind is a kind of fault.
type Kind string

// The kinds of faults.
const (
	Split   Kind = "split"
	Cut     Kind = "cut"
	Loss    Kind = "loss"
	Slow    Kind = "slow"
	Freeze  Kind = "freeze"
	Kill    Kind = "kill"
	Address Kind = "address"
)

var (
	networkKinds = []Kind{Split, Cut, Loss, Slow}
	hostKinds    = []Kind{Freeze, Kill, Address}
	allKinds     = slices.Concat(networkKinds, hostKinds)
)

// synonyms lists the other accepted names of each kind, such as those that zyretest and the simulator
// use.
var synonyms = map[Kind][]string{
	Split:   {"partition", "island", "dark"},
	Cut:     {"oneway", "onewaycut"},
	Loss:    {"packetloss"},
	Slow:    {"slowlink"},
	Freeze:  {"sleep", "suspend", "pause"},
	Kill:    {"crash", "restart"},
	Address: {"newaddress", "renumber"},
}

// needsTwoHosts reports whether the fault separates hosts from each other.
func (k Kind) needsTwoHosts() bool { return k == Split || k == Cut }

// canExpirePeers reports whether the fault makes nodes expire their peers if it lasts long enough.
func (k Kind) canExpirePeers() bool { return k == Split || k == Cut || k == Freeze }

// matches reports whether name means k, in the singular or plural.
func (k Kind) matches(name string) bool {
	name = strings.NewReplacer("-", "", "_", "", " ", "").Replace(name)
	for _, known := range append([]string{string(k)}, synonyms[k]...) {
		if name == known || name == known+"s" || name == known+"es" {
			return true
		}
	}
	return false
}

// ParseKinds parses a comma-separated list. "all" means every kind that is possible with this number
// of hosts, and "none" means no faults. The result is always in the same order.
func ParseKinds(list string, hosts int) ([]Kind, error) {
	chosen := map[Kind]bool{}
	for name := range strings.SplitSeq(strings.ToLower(list), ",") {
		name = strings.TrimSpace(name)
		found := slices.IndexFunc(allKinds, func(k Kind) bool { return k.matches(name) })
		switch {
		case name == "none":
		case name == "all":
			for _, k := range allKinds {
				chosen[k] = hosts > 1 || !k.needsTwoHosts()
			}
		case found < 0:
			return nil, fmt.Errorf("unknown fault %q: want all, none, or some of %s", name, FormatKinds(allKinds))
		case allKinds[found].needsTwoHosts() && hosts < 2:
			return nil, fmt.Errorf("the fault %s needs two hosts or more", allKinds[found])
		default:
			chosen[allKinds[found]] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(allKinds), func(k Kind) bool { return !chosen[k] }), nil
}

// FormatKinds returns a list that ParseKinds reads.
func FormatKinds(kinds []Kind) string {
	if len(kinds) == 0 {
		return "none"
	}
	var names []string
	for _, k := range kinds {
		names = append(names, string(k))
	}
	return strings.Join(names, ",")
}
