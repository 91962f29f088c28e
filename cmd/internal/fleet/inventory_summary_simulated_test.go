//go:build long

package fleet

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
)

func (h *fleetHost) setVersion(t *testing.T, version string) {
	t.Helper()
	check.NoError(t, os.WriteFile(filepath.Join(*h.dir.Load(), ".version"), []byte(version+"\n"), 0o666))
}

func (f *fleet) summary(asJSON bool) string {
	f.t.Helper()
	var b strings.Builder
	check.NoError(f.t, f.run(f.Config("owner"), func(ctx context.Context, m *service.Mesh, _ string) error {
		opt := inventoryOptions{wait: 2 * time.Second, all: true, summary: true}
		return runInventory(ctx, m, opt, console.NewPrinter(&b, asJSON), &b)
	}))
	return timestamps.ReplaceAllString(b.String(), "TIME")
}

func TestSummaryShowsAFallback(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		f.recorder("gw1")
		lamp := f.device("lamp")
		door := f.device("door")
		f.device("ann")
		door.setVersion(t, "1.2")
		lamp.setVersion(t, "1.2")
		f.publish("fw", "1.2")
		door.Stop()
		door.setVersion(t, "factory")
		door.Start()
		time.Sleep(5 * time.Second)
		door.Stop()
		const want = `DEVICE  RUNNING  INSTALLED  STATUS
ann     unknown  fw (1.2)   unknown: no version, or it is hidden
door    factory  fw (1.2)   offline: last seen TIME
gw1     unknown  -          no receiver
gw2     unknown  -          offline: no recorder has seen it
lamp    1.2      fw (1.2)   ok

RUNNING                      DEVICES  STATUS
1.2                          1        1 ok
factory                      1        1 offline
unknown                      2        1 no receiver, 1 offline
unknown, installed fw (1.2)  1        1 unknown
zyre: warning: devices that installed fw (1.2) run different versions:
  1.2: lamp
  factory: door
`
		if got := f.summary(false); got != want {
			t.Errorf("got\n%s", got)
		}
		got := f.summary(true)
		for _, want := range []string{
			`{"type":"DEVICE","device":"lamp","running":"1.2","installed":"fw (1.2)","status":"ok","online":true}`,
			`{"type":"TOTAL","running":"factory","devices":1,"statuses":{"offline":1}}`,
		} {
			if !strings.Contains(got, want+"\n") {
				t.Errorf("%s is missing in\n%s", want, got)
			}
		}
	})
}

func TestMixedVersionsAreComparedByContent(t *testing.T) {
	with := func(name, running, digest, label string) device {
		return device{Device: name, Running: running, Files: []file{{File: "fw", SHA256: digest, Label: label, Result: engine.OK}}}
	}
	current := with("a", "2", "new", "2")
	installing := with("b", "3", "next", "3")
	installing.Files[0].Result = engine.Waiting
	installing.Files[0].Installed = engine.Version{SHA256: "new", Label: "2"}
	const warning = "zyre: warning: devices that installed fw (2) run different versions:\n"
	for name, test := range map[string]struct {
		devices []device
		want    string
	}{
		"another label":     {[]device{current, with("b", "1", "new", "fw-2.bin")}, warning + "  1: b\n  2: a\n"},
		"a large group":     {append(slices.Repeat([]device{current}, 11), with("b", "1", "new", "2")), warning + "  1: b\n  2: 11 devices\n"},
		"other content":     {[]device{current, with("b", "1", "old", "2")}, ""},
		"no version":        {[]device{current, with("b", "", "new", "2")}, ""},
		"still installing":  {[]device{current, installing}, ""},
		"nothing installed": {[]device{{Running: "1"}, {Running: "2"}}, ""},
	} {
		var got strings.Builder
		warnOfMixedVersions(&got, summarize(test.devices))
		check.Equal(t, name, got.String(), test.want)
	}
}

func TestAStoppedReceiverIsNotTakenForAGateway(t *testing.T) {
	simulateFleet(t, fleetRules, func(t *testing.T, f *fleet) {
		f.recorder("gw1")
		f.start(f.Config("lamp"), func(ctx context.Context, _ *service.Mesh, _ string) error {
			<-ctx.Done()
			return nil
		})
		check.Equal(t, "the error before it has had a receiver", f.show(f.Config("owner"), "lamp").Error, "")
		f.device("lamp").Stop()
		const want = "did not answer: it is online, but does not run zyre receive"
		check.Equal(t, "the error afterwards", f.show(f.Config("owner"), "lamp").Error, want)
	})
}

func TestOnlyPublishersSeeTheRunningVersion(t *testing.T) {
	for _, test := range []struct {
		rules string
		from  []string
		want  map[string]string
	}{
		{fleetRules, nil, map[string]string{"ann": "1.2", "door": ""}},
		{fleetRules, []string{"owner"}, map[string]string{"owner": "1.2", "ann": ""}},
		{"", []string{"owner", "gw1"}, map[string]string{"owner": "1.2", "gw2": ""}},
	} {
		simulateFleet(t, test.rules, func(t *testing.T, f *fleet) {
			f.recorder("gw1")
			lamp := f.start(f.deviceConfig("lamp"), install(test.from...))
			lamp.setVersion(t, "1.2") // the recorder learns of it because the device is asked
			for _, source := range []string{"the device", "the recorder"} {
				for caller, want := range test.want {
					if got := f.show(f.Config(caller), "lamp").Running; got != want {
						t.Errorf("with --from %v, %s tells %s %q, want %q", test.from, source, caller, got, want)
					}
				}
				lamp.Stop()
			}
		})
	}
}

func TestSummaryStatuses(t *testing.T) {
	with := func(result engine.State) []file { return []file{{File: "fw", Result: result}} }
	for name, test := range map[string]struct {
		receivers []device
		want      string
	}{
		"stored":           {[]device{{Running: "1", Files: with(engine.Stored)}}, "ok"},
		"never run":        {[]device{{Running: "1", Command: true, Files: with(engine.Stored)}}, "unknown"},
		"a later release":  {[]device{{Running: "1", Files: with("paused")}}, "unknown"},
		"waiting":          {[]device{{Running: "1", Files: with(engine.Waiting)}}, "installing"},
		"refused":          {[]device{{Files: with(engine.Refused)}}, "failed"},
		"no answer":        {[]device{{Running: "1", Error: "it stopped responding"}}, "unknown"},
		"hidden":           {[]device{{Running: "1", Unknown: UnknownHidden}}, "unknown"},
		"failed, offline":  {[]device{{Missing: true, Files: with(engine.Failed)}}, "failed"},
		"behind a gateway": {[]device{{Running: "1", Missing: true, Online: true, Error: "not here", isCurrent: true}}, "ok"},
		"two inboxes":      {[]device{{member: "a", Running: "1"}, {member: "a", Files: with(engine.Failed)}}, "failed"},
		"namesakes":        {[]device{{Device: "a", Running: "1"}, {Device: "a"}}, "ok unknown"},
	} {
		var got []string
		for _, row := range summarize(test.receivers) {
			got = append(got, row.Status)
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
