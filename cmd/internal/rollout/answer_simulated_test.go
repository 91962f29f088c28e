package rollout

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// newProbe starts a node that has the name of the publisher, but sends only the test's queries.
func newProbe(lan *zyretest.LAN) *host { return newProbeAs(lan, "") }

func newProbeAs(lan *zyretest.LAN, role string) *host {
	h := new(host)
	h.start(lan, zyre.Config{Name: "gw"}, role, func(ctx context.Context) error {
		<-ctx.Done()
		return nil
	})
	return h
}

// ask sends a raw query, and returns the pieces of the answer on separate lines.
func ask(ctx context.Context, from *host, to *device, body string) (string, error) {
	var pieces []string
	for piece, err := range from.mesh.Stream(ctx, access.ResultsService, []byte(body), service.To(to.mesh.Node().ID())) {
		if err != nil {
			return "", err
		}
		pieces = append(pieces, string(piece))
	}
	return strings.Join(pieces, "\n"), nil
}

func queryBody(run string, files ...engine.File) string {
	body, _ := json.Marshal(Request{Run: run, Files: files})
	return string(body)
}

func expectAnswer(t *testing.T, from *host, to *device, want string, files ...engine.File) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if got, err := ask(ctx, from, to, queryBody("run", files...)); got != want || err != nil {
		t.Errorf("got %v\n%s\nwant\n%s", err, got, want)
	}
}

func TestQueryLimits(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(device).start(lan)
		probe := newProbe(lan)
		declined := make([]engine.File, 257)
		for i := range declined {
			declined[i] = engine.File{Group: "red", Name: strconv.Itoa(i)}
		}
		for name, tc := range map[string]struct {
			body    string
			isValid bool
		}{
			"longest run ID":   {queryBody(strings.Repeat("r", 64)), true},
			"too long run ID":  {queryBody(strings.Repeat("r", 65)), false},
			"no run ID":        {queryBody(""), false},
			"most files":       {queryBody("r", declined[:256]...), true},
			"too many files":   {queryBody("r", declined...), false},
			"duplicate file":   {queryBody("r", fileWith("fw", "v1"), fileWith("fw", "v2")), false},
			"valid offer":      {`{"run":"r","files":[{"group":"red"}],"offers":[{"publication":"a:1"}]}`, true},
			"malformed offer":  {`{"run":"r","files":[{"group":"red"}],"offers":[{"publication":"a"}]}`, false},
			"too many offers":  {`{"run":"r","files":[{"group":"red"}],"offers":[null,null]}`, false},
			"wrong field type": {`{"run":"r","files":1}`, false},
		} {
			_, err := ask(t.Context(), probe, lamp, tc.body)
			failure, isFailure := errors.AsType[*service.Failure](err)
			isRejected := isFailure && failure.Code == 400
			if tc.isValid != (err == nil) || tc.isValid == isRejected {
				t.Errorf("%s: got %v", name, err)
			}
		}
		lamp.Stop()
		if n := len(lamp.receiver.updated); n > 0 {
			t.Errorf("%d queries are still registered", n)
		}
	})
}

func TestAnswers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: succeed}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		gw.Stop()
		probe := newProbe(lan)
		expectAnswer(t, probe, lamp, `[{"index":0,"state":"declined","reason":"it is not in the group \"red\""},{"index":1,"state":"ok","earlier":true}]`,
			engine.File{Group: "red", Name: "fw"}, fileWith("fw", "v1"))

		check.NoError(t, os.WriteFile(filepath.Join(lamp.dir, "fw"), []byte("edited"), 0o600))
		got, err := ask(t.Context(), probe, lamp, queryBody("run", fileWith("fw", "v1")))
		if err != nil || !strings.Contains(got, `"refused"`) || !strings.HasSuffix(got, `, or use zyre receive --overwrite"}]`) {
			t.Errorf("for a modified file: %s, %v", got, err)
		}
	})
}

func TestOnlyAFailedTransferIsARefusal(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := new(device).start(lan)
		probe := newProbe(lan)
		failed := content.Event{Kind: content.Failed, Peer: probe.mesh.Node().ID(), File: filemq.Entry{Path: "fw"}, Reason: "content: disk full"}
		failedDeletion := failed
		failedDeletion.File.Deleted = true
		lamp.receiver.Note(&failed)
		expectAnswer(t, probe, lamp, `[{"index":0,"state":"refused","reason":"disk full"}]`, fileWith("fw", "v1"))

		// The query now stays open until the receiver shuts down.
		lamp.receiver.Note(&failedDeletion)
		answered := make(chan struct{})
		go func() {
			defer close(answered)
			expectAnswer(t, probe, lamp, `[{"index":0,"state":"absent"}]`+"\n[]", fileWith("fw", "v1"))
		}()
		time.Sleep(10 * time.Second)
		lamp.Stop()
		<-answered
	})
}

func TestCloseLingersForPublishersThatHaveNotAsked(t *testing.T) {
	for name, tc := range map[string]struct {
		role                          string
		hasCommand, hasAsked, lingers bool
	}{
		"asks all":          {role: AsksAll, lingers: true},
		"has asked":         {role: AsksAll, hasAsked: true},
		"asks commands":     {role: AsksCommands, hasCommand: true, lingers: true},
		"without a command": {role: AsksCommands},
		"not a publisher":   {role: Stores, hasCommand: true},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				lamp := new(device)
				if tc.hasCommand {
					lamp.command = succeed
				}
				lamp.start(lan)
				probe := newProbeAs(lan, tc.role)
				if tc.hasAsked {
					expectAnswer(t, probe, lamp, "[]")
				}
				start := time.Now()
				lamp.Stop()
				if took := time.Since(start); took >= time.Second != tc.lingers || took >= 2*time.Second {
					t.Errorf("stopping took %v", took)
				}
				if tc.hasCommand && lamp.receiver.journal.Put(engine.JournalEntry{Path: "x", Stage: engine.Due}) == nil {
					t.Error("the journal is still open")
				}
			})
		})
	}
}
