package lifecycle

import (
	"maps"
	"slices"
	"strings"
)

// FlagVariables maps each flag that the environment can set to the name of its variable. Child
// processes do not inherit these variables.
var FlagVariables = map[string]string{
	"name":        "ZYRE_NAME",
	"port":        "ZYRE_PORT",
	"cluster":     "ZYRE_CLUSTER",
	"leaf":        "ZYRE_LEAF",
	"low-power":   "ZYRE_LOW_POWER",
	"relay":       "ZYRE_RELAY",
	"no-reverse":  "ZYRE_NO_REVERSE",
	"roster":      "ZYRE_ROSTER",
	"cert":        "ZYRE_CERT",
	"allow":       "ZYRE_ALLOW",
	"secret-file": "ZYRE_SECRET_FILE",
	"insecure":    "ZYRE_INSECURE",
}

// TesterHostsVariable contains the number of hosts, for the processes that zyre tester app runs.
const TesterHostsVariable = "ZYRE_TESTER_HOSTS"

// withoutVariables returns env without the variables that set flags.
func withoutVariables(env []string) []string {
	return slices.DeleteFunc(env, func(s string) bool {
		name, _, _ := strings.Cut(s, "=")
		return slices.Contains(slices.Collect(maps.Values(FlagVariables)), name)
	})
}
