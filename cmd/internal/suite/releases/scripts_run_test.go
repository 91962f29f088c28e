//go:build long && linux

package releases

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zre"
)

// A condition is a situation in which every script runs.
type condition string

const (
	cleanNetwork condition = "clean network"
	silentNode   condition = "silent node" // an unrelated node sends beacons, but never answers
	slowReader   condition = "slow reader" // the reader of the script's output stalls
)

var conditions = []condition{silentNode, slowReader, cleanNetwork}

// An outcome is what the author of a script relies on.
type outcome struct {
	exit      string
	events    []string // the kinds of JSON event, sorted
	delivered string
	stderr    string // not compared
}

func (o outcome) String() string {
	return fmt.Sprintf("exit %s; events %v; delivered [%s]\n%.2000s", o.exit, o.events, o.delivered, o.stderr)
}

// changeTo describes how a later outcome differs from o, or returns "".
func (o outcome) changeTo(later outcome) string {
	var parts []string
	if o.exit != later.exit {
		parts = append(parts, fmt.Sprintf("exit %s -> %s", o.exit, later.exit))
	}
	if !slices.Equal(o.events, later.events) {
		parts = append(parts, "events"+onlyIn(o.events, later.events, " -")+onlyIn(later.events, o.events, " +"))
	}
	if o.delivered != later.delivered {
		parts = append(parts, fmt.Sprintf("delivered [%s] -> [%s]", o.delivered, later.delivered))
	}
	return strings.Join(parts, "; ")
}

// onlyIn lists the kinds of event that the others lack, each with a prefix.
func onlyIn(kinds, others []string, prefix string) string {
	var list strings.Builder
	for _, kind := range kinds {
		if !slices.Contains(others, kind) {
			list.WriteString(prefix + kind)
		}
	}
	return list.String()
}

// runWith runs the script in a mesh of its own, with program as zyre.
func (s script) runWith(t *testing.T, program string, c condition) outcome {
	bin := t.TempDir()
	check.NoError(t, os.Symlink(program, filepath.Join(bin, "zyre")))
	port := hosttest.FreePort(t)
	if c == silentNode {
		startSilentNode(t, port)
	}
	reader := "cat"
	if c == slowReader {
		reader = "read_slowly"
	}
	m := &mesh{T: t, dir: t.TempDir(), env: []string{
		"PATH=" + bin + ":" + os.Getenv("PATH"),
		fmt.Sprint("ZYRE_PORT=", port),
		fmt.Sprint("SERVER=tcp://127.0.0.1:", hosttest.FreePort(t)),
		"SETUP=" + s.setup, "SCRIPT=" + s.run, "DELIVERED=" + s.delivered, "WANT=" + s.want, "READER=" + reader,
	}}
	cmd := m.command("bash", check.Must(filepath.Abs("testdata/run-script.sh")))
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	stderr, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("the script did not finish: %v\n%s", err, stderr)
	}
	read := func(name string) string {
		content, err := os.ReadFile(filepath.Join(m.dir, name))
		check.NoError(t, err)
		return strings.TrimSpace(string(content))
	}
	return outcome{exit: read("exit"), events: eventKinds(read("stdout")), delivered: read("delivered"), stderr: string(stderr)}
}

// eventKinds lists the types of the JSON objects in an output, and the kinds of its JSON-RPC messages. Any other
// line counts as "text".
func eventKinds(output string) []string {
	kinds := map[string]bool{}
	for line := range strings.Lines(output) {
		var event struct {
			Type, Method string
			Error        any
		}
		switch {
		case line[0] != '{' || json.Unmarshal([]byte(line), &event) != nil:
			kinds["text"] = true
		case event.Error != nil:
			kinds[cmp.Or(event.Type, "error")] = true
		default:
			kinds[cmp.Or(event.Type, event.Method, "result")] = true
		}
	}
	// These appear only if a transfer or an install happens to take long enough.
	delete(kinds, "PROGRESS")
	delete(kinds, "WAITING")
	return slices.Sorted(maps.Keys(kinds))
}

// startSilentNode announces a port on which nothing ever answers, like a laptop behind a firewall. Its beacons
// are so frequent that even the shortest command hears one.
func startSilentNode(t *testing.T, beaconPort int) {
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	check.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	conn, err := net.Dial("udp4", fmt.Sprint("127.255.255.255:", beaconPort))
	check.NoError(t, err)
	beacon := zre.Beacon{ID: zre.ID{0x51}, Port: uint16(listener.Addr().(*net.TCPAddr).Port)}.Append(nil)
	go func() {
		defer conn.Close()
		for {
			select {
			case <-t.Context().Done():
				return
			case <-time.After(50 * time.Millisecond):
				conn.Write(beacon)
			}
		}
	}()
}
