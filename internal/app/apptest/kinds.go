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

// synonyms has the other names of each kind, such as those of zyretest and of the simulator.
var synonyms = map[Kind][]string{
	Split:   {"partition", "island", "dark"},
	Cut:     {"oneway", "onewaycut"},
	Loss:    {"packetloss"},
	Slow:    {"slowlink"},
	Freeze:  {"sleep", "suspend", "pause"},
	Kill:    {"crash", "restart"},
	Address: {"newaddress", "renumber"},
}

// needsTwoHosts reports whether the fault lies between hosts.
func (k Kind) needsTwoHosts() bool { return k == Split || k == Cut }

// silences reports whether the fault lets peers give up on a host if it lasts long enough.
func (k Kind) silences() bool { return k == Split || k == Cut || k == Freeze }

// isCalled reports whether name means k, in the singular or plural.
func (k Kind) isCalled(name string) bool {
	name = strings.NewReplacer("-", "", "_", "", " ", "").Replace(name)
	for _, known := range append([]string{string(k)}, synonyms[k]...) {
		if name == known || name == known+"s" || name == known+"es" {
			return true
		}
	}
	return false
}

// ParseKinds reads a list with commas. "all" means all kinds that this number of hosts can have,
// and "none" no kind. The order of the result does not depend on that of the list.
func ParseKinds(list string, hosts int) ([]Kind, error) {
	chosen := map[Kind]bool{}
	for name := range strings.SplitSeq(strings.ToLower(list), ",") {
		name = strings.TrimSpace(name)
		found := slices.IndexFunc(allKinds, func(k Kind) bool { return k.isCalled(name) })
		switch {
		case name == "none":
		case name == "all":
			for _, k := range allKinds {
				chosen[k] = hosts > 1 || !k.needsTwoHosts()
			}
		case found < 0:
			return nil, fmt.Errorf("no fault is called %q: want all, none, or some of %s", name, FormatKinds(allKinds))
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
