package cluster

import (
	"context"
	"slices"
	"time"
)

// Scenario is a sequence of faults on a network of hosts, with its expected result.
type Scenario struct {
	Name  string
	About string        // what happens, and what is expected
	Quick bool          // true if it belongs to the set that takes about a minute
	Takes time.Duration // approximate duration
	play  func(context.Context, *testbed) error
}

// Scenarios returns all scenarios.
func Scenarios() []Scenario {
	return slices.Concat(
		addressScenarios(), moveScenarios(), cutScenarios(), badPeerScenarios(), sleepScenarios(), restartScenarios(), mapScenarios(), chaosScenarios(),
		discoveryScenarios(), slowScenarios(),
	)
}

// Find returns the scenarios with these names, and the names that do not exist.
func Find(names []string) (found []Scenario, unknown []string) {
	for _, name := range names {
		at := slices.IndexFunc(Scenarios(), func(s Scenario) bool { return s.Name == name })
		if at < 0 {
			unknown = append(unknown, name)
			continue
		}
		found = append(found, Scenarios()[at])
	}
	return found, unknown
}

// recoveryTimeout is how long it may take after a fault until all nodes are connected
// again: three beacon intervals.
const recoveryTimeout = 3 * time.Second
