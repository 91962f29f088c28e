package fleet

import (
	"io"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestRecorderServesMetricsAndLocksItsFile(t *testing.T) {
	t.Parallel()
	members := meshtest.NewRoster(t, "", "lamp sensor")
	path := filepath.Join(t.TempDir(), "new", "fleet.jsonl")
	args := clitest.OnLoopback(clitest.Port(t), "inventory", "--roster", members.Dir(meshtest.Owner), "--keep", path, "--metrics", "127.0.0.1:0")
	recorder := clitest.Start(t, nil, args...)
	recorder.Want("/metrics\n")
	url := regexp.MustCompile(`http://\S+`).FindString(recorder.Stdout.String())
	for url, want := range map[string]string{url: `zyre_device_online{device="lamp",roles="sensor"} 0`, url + "/other": "use GET /metrics"} {
		response := check.Must(http.DefaultClient.Do(check.Must(http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil))))
		body := string(check.Must(io.ReadAll(response.Body)))
		response.Body.Close()
		if !strings.Contains(body, want) {
			t.Errorf("%s returns %q", url, body)
		}
	}
	if code, _, stderr := clitest.Execute(t, "", args...); code != 1 || !strings.Contains(stderr, "another program is using it") {
		t.Errorf("a second recorder exits with %d: %s", code, stderr)
	} else if strings.Count(stderr, ".jsonl") != 1 {
		t.Errorf("the error must name the file once: %s", stderr)
	}
	if code := recorder.Interrupt(); code != 0 {
		t.Errorf("exit code %d: %s", code, recorder.Stderr)
	}
}

func TestFleetMetrics(t *testing.T) {
	policy := access.OfRoster([]access.Member{
		{Key: curve.Key{1}, Name: "gw"}, {Key: curve.Key{2}, Name: `la"mp`, Roles: []string{"a", "b"}}, {Key: curve.Key{3}, Name: "new"},
		{Key: curve.Key{4}, Name: "ok"}, {Key: curve.Key{5}, Name: "full"},
	}, nil, nil)
	files := []engine.Item{{State: engine.Failed}, {State: engine.Refused}, {State: engine.OK, Stamp: "A:1"}, {State: engine.Waiting}}
	run := rollout.Position{Run: "A"}
	page := fleetMetrics(access.NewGuard(zyre.ID{}, curve.Key{1}, policy, nil), map[curve.Key]Entry{
		{2}: {Seen: Moment{Unix: 1e9}, Inboxes: []rollout.Snapshot{{Position: run, Files: files}}},
		{4}: {Inboxes: []rollout.Snapshot{{Position: run}}},
		{5}: {Inboxes: []rollout.Snapshot{{Position: run, Omitted: 1}}},
	}, true)
	const want = `zyre_device_online{device="full",roles=""} 0
zyre_device_online{device="gw",roles=""} 1
zyre_device_online{device="la\"mp",roles="a,b"} 0
zyre_device_online{device="new",roles=""} 0
zyre_device_online{device="ok",roles=""} 0
zyre_device_last_seen_timestamp_seconds{device="la\"mp",roles="a,b"} 1000000000
zyre_device_failed_installs{device="la\"mp",roles="a,b"} 2
zyre_device_failed_installs{device="ok",roles=""} 0
zyre_device_unknown{device="full",roles="",reason="limit"} 1
zyre_device_unknown{device="la\"mp",roles="a,b",reason="unfinished"} 1
zyre_recorder_unsaved 1
`
	if got := regexp.MustCompile(`#.*\n`).ReplaceAllString(string(page), ""); got != want {
		t.Errorf("got:\n%s", page)
	}
}

func TestRecorderRejectsBadArguments(t *testing.T) {
	t.Parallel()
	owner := meshtest.NewRoster(t, "").Dir(meshtest.Owner)
	notes := clitest.WriteFile(t, "notes.txt", "my notes")
	for want, args := range map[string][]string{
		"--metrics needs --keep":   {"--metrics", "localhost:0"},
		"pass HOST:PORT":           {"--keep", notes, "--metrics", "9464"},
		"--keep is empty":          {"--keep", ""},
		"combined with --all":      {"--keep", notes, "--all"},
		"--keep needs a roster":    {"--keep", notes},
		"combined with --leaf":     {"--keep", notes, "--roster", owner, "--leaf"},
		"is not a regular file":    {"--keep", t.TempDir(), "--roster", owner},
		"is not an inventory that": {"--keep", notes, "--roster", owner},
	} {
		code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), append([]string{"inventory"}, args...)...)...)
		if code == 0 || !strings.Contains(stderr, want) {
			t.Errorf("%q exits with %d: %s", args, code, stderr)
		}
	}
	clitest.WantFile(t, notes, "my notes")
}
