package hosttest

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestMain(m *testing.M) {
	if Play("isolated", printIsolated) {
		return
	}
	Main(m)
}

// printIsolated prints the user's directories and the environment, as tests see them.
func printIsolated([]string) (err error) {
	Isolate(func() int {
		seen := userDirs()
		for _, entry := range os.Environ() {
			name, value, _ := strings.Cut(entry, "=")
			seen[name] = value
		}
		err = json.NewEncoder(os.Stdout).Encode(seen)
		return 0
	})
	return err
}

func userDirs() map[string]string {
	home, _ := os.UserHomeDir()
	config, _ := os.UserConfigDir()
	cache, _ := os.UserCacheDir()
	return map[string]string{"home": home, "config": config, "cache": cache}
}

// isolatedView runs printIsolated in a process with these additions to its environment.
func isolatedView(t *testing.T, env ...string) (seen map[string]string) {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(append(os.Environ(), roleVariable+"=isolated"), env...)
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(out, &seen); err != nil {
		t.Fatalf("%q: %v", out, err)
	}
	return seen
}

func TestIsolateGivesTestsATemporaryHome(t *testing.T) {
	seen := isolatedView(t, isolatedVariable+"=")
	home := seen["home"]
	if home == userDirs()["home"] {
		t.Fatalf("the home directory is still %s", home)
	}
	for _, name := range []string{"config", "cache", "BROWSER"} {
		if !strings.HasPrefix(seen[name], home+string(filepath.Separator)) {
			t.Errorf("%s is %q, want a path in %s", name, seen[name], home)
		}
	}
	if Mode(home) != Gone {
		t.Errorf("%s was not removed", home)
	}
	if seen[isolatedVariable] == "" {
		t.Error("a copy of the test program would create another home directory")
	}
}

func TestIsolateRemovesTheUsersSettings(t *testing.T) {
	wanted := map[string]string{
		"ZYRE_ROSTER": "", "ZSYS_INTERFACE": "", "NATS_URL": "", "MQTT_USER": "", "GIT_DIR": "", "NO_COLOR": "",
		"DBUS_SESSION_BUS_ADDRESS": "", "XDG_DATA_HOME": "", "SUDO_COMMAND": "", "STATE_DIRECTORY": "",
		"ZYRE_INTERFACE": "lo", "ZYRE_TEST_LONG": "set", "ZYRE_KILLS": "set", "UNRELATED": "set",
	}
	env := []string{isolatedVariable + "="}
	for name := range wanted {
		env = append(env, name+"=set")
	}
	seen := isolatedView(t, env...)
	for name, want := range wanted {
		if seen[name] != want {
			t.Errorf("%s is %q, want %q", name, seen[name], want)
		}
	}
}

func TestIsolateKeepsTheCachesOfGo(t *testing.T) {
	if _, err := exec.LookPath("go"); err != nil {
		t.Skip(err)
	}
	home := userDirs()["home"]
	seen := isolatedView(t, isolatedVariable+"=", "GOCACHE=", "GOMODCACHE=", "GOPATH=", "GOENV=")
	for _, name := range []string{"GOCACHE", "GOMODCACHE", "GOPATH", "GOENV"} {
		if !strings.HasPrefix(seen[name], home) {
			t.Errorf("%s is %q, want a path in the previous home directory %s", name, seen[name], home)
		}
	}
}

func TestACopyOfTheTestProgramKeepsItsEnvironment(t *testing.T) {
	home := NewHome(t)
	seen := isolatedView(t, "ZYRE_NAME=ann")
	if seen["home"] != home {
		t.Errorf("the home directory is %s, want %s", seen["home"], home)
	}
	if seen["ZYRE_NAME"] != "ann" {
		t.Errorf("ZYRE_NAME is %q, want ann", seen["ZYRE_NAME"])
	}
}

// This system reads only some of the variables, so the test names those of the others.
func TestSetHomeCoversEverySystem(t *testing.T) {
	home := NewHome(t)
	for _, name := range []string{"HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME", "USERPROFILE", "AppData", "LocalAppData"} {
		if got := os.Getenv(name); !strings.HasPrefix(got, home) {
			t.Errorf("%s is %q, want a path in %s", name, got, home)
		}
	}
}

func TestMainKeepsTheExitCodeOfAFailedTest(t *testing.T) {
	failing := exec.Command(os.Args[0], "-test.run=^TestAChildHasItsOwnHome$")
	failing.Env = append(os.Environ(), isolatedVariable+"=", outcomeVariable+"=failure")
	out, err := failing.Output()
	if !strings.Contains(string(out), "failing on request") {
		t.Fatalf("the test that should fail did not run: %v\n%s", err, out)
	}
	if err == nil {
		// This program runs under Main too, so the same bug would hide a call of t.Error.
		panic("a test program with a failed test exited with code 0")
	}
}
