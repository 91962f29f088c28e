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
	// ownVariables name one node or host, so the hosts must not inherit them.
	ownVariables = []string{"ZYRE_NAME", hostVariable}
	// fileVariables name files that must be found from the folder of each host.
	fileVariables = []string{"ZYRE_ROSTER", "ZYRE_CERT", "ZYRE_ALLOW", "ZYRE_SECRET_FILE"}
)

// sharedEnvironment returns the variables of all hosts and of the check. inherited is the
// environment of the user, who is in the folder here.
func sharedEnvironment(inherited []string, here string, hosts int) []string {
	var env []string
	for _, setting := range inherited {
		name, value, _ := strings.Cut(setting, "=")
		if slices.Contains(fileVariables, name) && !filepath.IsAbs(value) {
			if _, err := os.Stat(value); err == nil {
				setting = name + "=" + filepath.Join(here, value)
			}
		}
		if !slices.Contains(ownVariables, name) {
			env = append(env, setting)
		}
	}
	return append(env,
		"ZYRE_INTERFACE="+iface,
		"ZSYS_INTERFACE="+iface,
		hostsVariable+"="+strconv.Itoa(hosts),
		"PYTHONUNBUFFERED=1", // otherwise the lines of Python come late, or never after a kill
	)
}

// environmentIn returns the variables of a process in dir. Each host has its own configuration,
// so it has its own ID for letters, and is no member of the user's roster.
func environmentIn(shared []string, dir string) []string {
	return append(slices.Clone(shared), "PWD="+dir, "XDG_CONFIG_HOME="+filepath.Join(dir, ".config"))
}
