//go:build long && linux

package releases

import (
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyretest"
)

// These turn the path of the released program into those of its docs/guide/devices.md and its install command.
const (
	guideSuffix     = "-devices.md"
	installerSuffix = "-install-firmware"
)

// board replaces the functions of install-firmware that call RAUC. A firmware has its version in the first line, and the
// path of its zyre in the second. The file firmware is what the device boots next. The version names the slot.
const board = `
slot() { cat firmware-version; }
is_running() { cmp -s "$1" booted; }
flash() { cp "$1" firmware && head -n 1 firmware >>flashed; }
commit() { true; }
fall_back() { echo fallback >>flashed; }
restart() { touch reboot; }
`

// installer returns the install-firmware that comes with a program, with paths that are relative to the home of a host.
func installer(t *testing.T, program string) []byte {
	path := program + installerSuffix
	if program == current {
		path = "../../../../packaging/scripts/install-firmware"
	}
	text, err := os.ReadFile(path)
	check.NoError(t, err)
	relative := strings.NewReplacer("/etc/default/install-firmware", "./board", "/proc/sys/kernel/random/boot_id", "boot-id")
	return []byte(relative.Replace(string(text)))
}

// A guide is the text of the release's guide to fleets.
type guide string

// readGuide returns the guide, with paths that are relative to the home of a host.
func readGuide(t *testing.T) guide {
	text, err := os.ReadFile(released(t) + guideSuffix)
	check.NoError(t, err)
	relative := strings.NewReplacer("/etc/firmware-version", "firmware-version", "/usr/local/bin/", "bin/",
		"/sys/firmware/devicetree/base/", "")
	return guide(relative.Replace(string(text)))
}

// example returns the first block of code that contains a text.
func (g guide) example(t *testing.T, text string) string {
	for i, part := range strings.Split(string(g), "```") {
		if _, code, _ := strings.Cut(part, "\n"); i%2 == 1 && strings.Contains(code, text) {
			return code
		}
	}
	t.Fatalf("the guide has no example with %q", text)
	return ""
}

// with returns the guide after replacing a text that it must contain.
func (g guide) with(t *testing.T, old, replacement string) guide {
	if !strings.Contains(string(g), old) {
		t.Fatalf("the guide does not contain %q", old)
	}
	return guide(strings.ReplaceAll(string(g), old, replacement))
}

// install makes a program the host's zyre.
func (h *host) install(program string) {
	check.NoError(h.t, os.MkdirAll(h.path("bin"), 0o700))
	check.NoError(h.t, os.RemoveAll(h.path("bin/zyre")))
	check.NoError(h.t, os.Symlink(program, h.path("bin/zyre")))
}

// shell prepares a script that finds the programs in the host's directory bin.
func (h *host) shell(script string) *exec.Cmd {
	cmd := h.command("sh", "-ec", script)
	cmd.Env = append(cmd.Env, "PATH="+h.path("bin")+":"+os.Getenv("PATH"))
	return cmd
}

// follow runs a script that must succeed.
func (h *host) follow(script string) {
	h.t.Helper()
	out, err := h.shell(script).CombinedOutput()
	h.t.Logf("%s", out)
	check.NoError(h.t, err)
}

// A unit is a running service of the guide.
type unit struct {
	*exec.Cmd
	host *host
	log  string // the name of the file with its output
}

// startUnit runs the command of a unit with its environment, as systemd would.
func (h *host) startUnit(g guide, name string) *unit {
	var command string
	var env []string
	for line := range strings.Lines(g.example(h.t, "/"+name+".service ")) {
		switch key, value, _ := strings.Cut(strings.TrimSpace(line), "="); key {
		case "ExecStart":
			command = strings.ReplaceAll(value, "$$", "$")
		case "Environment":
			env = append(env, strings.Fields(value)...)
		}
	}
	u := &unit{Cmd: h.shell("exec " + command), host: h, log: name + ".log"}
	log := check.Must(os.Create(h.path(u.log)))
	defer log.Close()
	u.Env = append(u.Env, env...)
	u.Stdout = log
	u.Stderr = log
	check.NoError(h.t, u.Start())
	h.t.Cleanup(func() {
		if u.ProcessState == nil {
			u.exitCode()
		}
	})
	return u
}

// exitCode waits until the unit has exited, and logs its output.
func (u *unit) exitCode() int {
	err := u.Wait()
	u.host.t.Logf("%s: %s: %v\n%s", u.host.name, u.log, err, u.host.read(u.log))
	return u.ProcessState.ExitCode()
}

// stop stops the units concurrently.
func stop(units ...*unit) {
	for _, u := range units {
		check.NoError(u.host.t, u.Process.Signal(syscall.SIGTERM))
	}
	for _, u := range units {
		u.exitCode()
	}
}

// count returns the number of lines of the unit's output that contain both texts.
func (u *unit) count(event, device string) (n int) {
	for line := range strings.Lines(u.host.read(u.log)) {
		if strings.Contains(line, event) && strings.Contains(line, device) {
			n++
		}
	}
	return n
}

// await waits until the unit has printed an event of a device this many times.
func (u *unit) await(times int, event, device string) {
	u.host.t.Helper()
	zyretest.Wait(u.host.t, func() bool { return u.count(event, device) >= times }, "%s: %s lacks %s for %s", u.host.name, u.log, event, device)
}
