package logcmd

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestLogTailPrintsWhatNodesReport(t *testing.T) {
	port := clitest.Port(t)
	alice, aliceID := clitest.StartListen(t, port, "alice", "--group", "CHAT")
	text := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "tail", "--name", "tail")...)
	text.Want("collects at tcp://127.0.0.1:")
	lines := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "tail", "--json", "--history", "--name", "lines")...)
	lines.Want(`"type":"READY"`)
	lines.Want(`"name":"alice"`) // alice reports to both collectors
	bob, bobID := clitest.StartListen(t, port, "bob", "--group", "CHAT", "--report=false")
	text.Want("INFO    alice " + aliceID[:6] + " ENTER   bob " + bobID[:6] + " endpoint=tcp://127.0.0.1:")
	text.Want("INFO    alice " + aliceID[:6] + " JOIN    bob " + bobID[:6] + " CHAT")
	if code := bob.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
	text.Want("EXIT    bob " + bobID[:6] + " reason=goodbye")
	lines.Want(`"text":"bob","attrs":{"reason":"goodbye"}`)
	for _, r := range []*clitest.Command{alice, text, lines} {
		if code := r.Interrupt(); code != cli.ExitOK {
			t.Errorf("interrupted: exit code %d, %s", code, r.Stderr.String())
		}
	}
	if strings.Contains(text.Stdout.String(), "JOIN    CHAT") || strings.Contains(text.Stdout.String(), "bob "+bobID[:6]+" ENTER") {
		t.Errorf("printed is what came before, or what bob kept to himself:\n%s", text.Stdout.String())
	}
	var seen []string
	for line := range strings.Lines(lines.Stdout.String()) {
		var r jsonRecord
		if err := json.Unmarshal([]byte(line), &r); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		if r.Type == "LOG" && r.Node == aliceID {
			if at, err := time.Parse(time.RFC3339Nano, r.Time); err != nil || time.Since(at).Abs() > time.Minute || r.Run == 0 || r.Seq == 0 {
				t.Errorf("%q: %v", line, err)
			}
			seen = append(seen, r.Event.String()+" "+r.Text+" "+r.Group)
		}
	}
	for _, want := range []string{"JOIN alice CHAT", "ENTER lines ", "ENTER bob ", "JOIN bob CHAT", "EXIT bob "} {
		if !slices.Contains(seen, want) {
			t.Errorf("alice reported %q, not %q", seen, want)
		}
	}
}

func TestLogTailFilters(t *testing.T) {
	port := clitest.Port(t)
	tail := clitest.Start(t, nil, clitest.OnLoopback(port, "log", "tail", "--json", "--event", "exit", "--level", "info", "--node", "alice", "--count", "1")...)
	tail.Want(`"type":"READY"`)
	alice, _ := clitest.StartListen(t, port, "alice")
	bob, _ := clitest.StartListen(t, port, "bob")
	alice.Want(`"name":"bob"`)
	bob.Want(`"name":"alice"`)
	bob.Interrupt()
	if code := tail.Exit(); code != cli.ExitOK {
		t.Errorf("exit code %d", code)
	}
	if out := tail.Stdout.String(); strings.Count(out, "\n") != 2 || !strings.Contains(out, `"event":"EXIT"`) || !strings.Contains(out, `"name":"alice","peer"`) {
		t.Errorf("printed\n%s", out)
	}
	began := time.Now()
	if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "log", "tail", "--for", "100ms")...); code != cli.ExitOK || time.Since(began) > 3*time.Second {
		t.Errorf("--for: exit code %d after %s, %s", code, time.Since(began), stderr)
	}
}

func TestLogUsage(t *testing.T) {
	for _, args := range []string{
		"log nosuch", "log tail more", "log tail --level loud", "log tail --event boom", "log tail --for -1s", "log tail --count -1",
		"log tail --log-listen 1:2:3", "log tail --interval 0",
	} {
		if code, _, stderr := clitest.Execute(t, "", strings.Fields(args)...); code != cli.ExitUsage || !strings.Contains(stderr, "See 'zyre log") {
			t.Errorf("%s: exit code %d, %s", args, code, stderr)
		}
	}
	if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "log", "tail", "--log-listen", "192.0.2.1:0")...); code != cli.ExitFailure ||
		!strings.Contains(stderr, "192.0.2.1") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
}

func TestPrintedRecords(t *testing.T) {
	bob := zyre.ID{0x3f, 0x2a, 0x1b, 0x9c, 4: 0xff, 15: 0x01}
	at := time.Date(2026, 1, 2, 3, 4, 5, 6e6, time.Local).UnixNano()
	for _, c := range []struct {
		r    zrelog.Record
		text string
	}{
		{zrelog.Record{Level: zrelog.Info, Event: zrelog.Enter, Peer: bob, Text: "bob", Attrs: map[string]any{
			"endpoint": "tcp://10.0.0.2:1", "headers": map[string]any{"B": "two words", "A": "<b>"}}},
			`INFO    node 010000 ENTER   bob 3F2A1B endpoint=tcp://10.0.0.2:1 headers.A=<b> headers.B="two words"`},
		{zrelog.Record{Level: zrelog.Info, Event: zrelog.Join, Text: "node", Group: "CHAT"}, `INFO    node 010000 JOIN    CHAT`},
		{zrelog.Record{Level: zrelog.Error, Text: "disk\nfull\x1b[2J", Attrs: map[string]any{"free": int64(0), "none": nil, "e": ""}, Cut: true},
			`ERROR   node 010000 TEXT    disk\nfull\x1b[2J e="" free=0 none=<nil> (cut)`},
		{zrelog.Record{Level: zrelog.Debug, Event: zrelog.Send, Peer: bob, Text: "WHISPER"}, `DEBUG   node 010000 SEND    WHISPER 3F2A1B`},
		{zrelog.Record{Level: zrelog.Warning, Event: zrelog.Gap, Text: "7 records are missing"}, `WARNING node 010000 GAP     7 records are missing`},
		{zrelog.Record{Level: 9, Event: 99, Text: "later"}, `9       node 010000 99      later`},
	} {
		r := c.r
		r.Node[0], r.Name, r.Time = 1, "node", at
		if got := recordLine(&r, console.Palette{}); got != "03:04:05.006 "+c.text {
			t.Errorf("got  %s\nwant %s", got, c.text)
		}
		if got := recordLine(&r, console.Palette{On: true}); !strings.Contains(got, "\x1b[") {
			t.Errorf("without colours: %q", got)
		}
	}
	unknown := zrelog.Record{Received: at, Level: zrelog.Info, Event: zrelog.Exit, Text: "bob", Attrs: map[string]any{zrelog.AttrHash: int64(0x1306), zrelog.AttrPeerHash: int64(1)}}
	if got := recordLine(&unknown, console.Palette{}); got != "03:04:05.006 INFO    #1306 EXIT    bob peerhash=1" {
		t.Errorf("got %s", got)
	}
}
