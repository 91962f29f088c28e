package apptest

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

// iface is the only interface of each host, besides loopback.
const iface = "eth0"

// The user and group of Config.Unprivileged.
const (
	nobodyID   = 65534
	nobodyName = "nobody"
)

// The variables that identify a program's host.
const (
	hostVariable  = "ZYRE_TESTER_HOST"
	hostsVariable = lifecycle.TesterHostsVariable
)

// cwdVariable contains the user's working directory.
const cwdVariable = "ZYRE_TESTER_CWD"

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
	env := []string{"ZYRE_INSECURE=true"} // The network is private. An inherited value comes later, and wins.
	for _, setting := range inherited {
		name, value, _ := strings.Cut(setting, "=")
		if slices.Contains(fileVariables, name) && !filepath.IsAbs(value) {
			if _, err := os.Stat(value); err == nil {
				setting = name + "=" + filepath.Join(cwd, value)
			}
		}
		if name == "PATH" {
			setting = "PATH=" + extendPath(value, cwd)
		}
		if !slices.Contains(perHostVariables, name) && setting != "ZYRE_INSECURE=" {
			env = append(env, setting)
		}
	}
	env = append(env, proxyExceptions(inherited, hosts)...)
	return append(env,
		"ZYRE_INTERFACE="+iface,
		"ZSYS_INTERFACE="+iface,
		hostsVariable+"="+strconv.Itoa(hosts),
		cwdVariable+"="+cwd,
		"PYTHONUNBUFFERED=1", // Otherwise Python's output is delayed, or lost in a kill.
	)
}

// extendPath adds toolDir to a PATH, and the absolute form of each relative entry, so that the hosts find
// the same programs as the user.
func extendPath(path, cwd string) string {
	for _, dir := range filepath.SplitList(path) {
		if !filepath.IsAbs(dir) {
			path += ":" + filepath.Join(cwd, dir)
		}
	}
	return path + ":" + toolDir
}

// proxyExceptions returns the variables that make HTTP clients connect to the hosts directly, if the
// user has configured a proxy.
func proxyExceptions(inherited []string, hosts int) []string {
	hasProxy := false
	var exceptions []string
	for _, setting := range inherited {
		name, value, _ := strings.Cut(setting, "=")
		switch strings.ToLower(name) {
		case "http_proxy", "https_proxy", "all_proxy":
			hasProxy = true
		case "no_proxy":
			exceptions = append(exceptions, value)
		}
	}
	if !hasProxy || slices.Contains(exceptions, "*") {
		return nil
	}
	for number := 1; number <= hosts; number++ {
		exceptions = append(exceptions, HostName(number))
	}
	list := strings.Join(exceptions, ",")
	return []string{"no_proxy=" + list, "NO_PROXY=" + list}
}

// environmentIn returns the variables for a process in dir. Each host gets its own configuration
// directory, so it has its own ID for letters and is not a member of the user's roster.
func environmentIn(shared []string, dir string) []string {
	return append(slices.Clone(shared), "PWD="+dir, "XDG_CONFIG_HOME="+filepath.Join(dir, ".config"))
}
