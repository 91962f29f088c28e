package apptest

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// iface is the one interface of each host, besides loopback.
const iface = "eth0"

// The variables that tell a program where it is.
const (
	hostVariable  = "ZYRE_TESTER_HOST"
	hostsVariable = "ZYRE_TESTER_HOSTS"
)

var (
	// perHostVariables identify a single node or host, so the hosts must not inherit them.
	perHostVariables = []string{"ZYRE_NAME", hostVariable}
	// fileVariables contain paths, which must be made absolute because each host has its own
	// directory.
	fileVariables = []string{"ZYRE_ROSTER", "ZYRE_CERT", "ZYRE_ALLOW", "ZYRE_SECRET_FILE"}
)

// sharedEnvironment returns the variables common to all hosts and the check. inherited and cwd are the
// user's environment and working directory.
func sharedEnvironment(inherited []string, cwd string, hosts int) []string {
	var env []string
	for _, setting := range inherited {
		name, value, _ := strings.Cut(setting, "=")
		if slices.Contains(fileVariables, name) && !filepath.IsAbs(value) {
			if _, err := os.Stat(value); err == nil {
				setting = name + "=" + filepath.Join(cwd, value)
			}
		}
		if !slices.Contains(perHostVariables, name) {
			env = append(env, setting)
		}
	}
	return append(env,
		"ZYRE_INTERFACE="+iface,
		"ZSYS_INTERFACE="+iface,
		hostsVariable+"="+strconv.Itoa(hosts),
		"PYTHONUNBUFFERED=1", // Otherwise Python's output is delayed, or lost in a kill.
	)
}

// environmentIn returns the variables for a process in dir. Each host gets its own configuration
// directory, so it has its own ID for letters and is not a member of the user's roster.
func environmentIn(shared []string, dir string) []string {
	return append(slices.Clone(shared), "PWD="+dir, "XDG_CONFIG_HOME="+filepath.Join(dir, ".config"))
}
