package console

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

var bobID = zyre.ID{0x3f, 0x2a, 0x1b, 0x9c, 4: 0xff, 15: 0x01}

const bobHex = "3F2A1B9CFF0000000000000000000001"

func TestPrintedEvents(t *testing.T) {
	tests := []struct {
		about      string
		ev         zyre.Event
		json, text string
	}{
		{"enter", zyre.Event{Kind: zyre.Enter, Headers: map[string]string{"B": "2", "A": "<1>"}, Endpoint: "tcp://10.0.0.2:41000"},
			`{"type":"ENTER","peer":"ID","name":"bob","headers":{"A":"<1>","B":"2"},"endpoint":"tcp://10.0.0.2:41000"}`,
			`ENTER   bob 3F2A1B tcp://10.0.0.2:41000 A=<1> B=2`},
		{"enter without headers", zyre.Event{Kind: zyre.Enter, Endpoint: "tcp://10.0.0.2:41000"},
			`{"type":"ENTER","peer":"ID","name":"bob","headers":{},"endpoint":"tcp://10.0.0.2:41000"}`,
			`ENTER   bob 3F2A1B tcp://10.0.0.2:41000`},
		{"join", zyre.Event{Kind: zyre.Join, Group: "CHAT"},
			`{"type":"JOIN","peer":"ID","name":"bob","group":"CHAT"}`, `JOIN    bob 3F2A1B CHAT`},
		{"leave", zyre.Event{Kind: zyre.Leave, Group: "CHAT"},
			`{"type":"LEAVE","peer":"ID","name":"bob","group":"CHAT"}`, `LEAVE   bob 3F2A1B CHAT`},
		{"whisper", zyre.Event{Kind: zyre.Whisper, Frames: [][]byte{[]byte("héllo"), {}}},
			`{"type":"WHISPER","peer":"ID","name":"bob","frames":["héllo",""]}`, `WHISPER bob 3F2A1B "héllo" ""`},
		{"whisper without frames", zyre.Event{Kind: zyre.Whisper},
			`{"type":"WHISPER","peer":"ID","name":"bob","frames":[]}`, `WHISPER bob 3F2A1B`},
		{"shout", zyre.Event{Kind: zyre.Shout, Group: "CHAT", Frames: [][]byte{[]byte("a\nb\x1b[1m")}},
			`{"type":"SHOUT","peer":"ID","name":"bob","group":"CHAT","frames":["a\nb\u001b[1m"]}`,
			`SHOUT   bob 3F2A1B CHAT "a\nb\x1b[1m"`},
		{"binary", zyre.Event{Kind: zyre.Whisper, Frames: [][]byte{[]byte("text"), {0xff, 0}}},
			`{"type":"WHISPER","peer":"ID","name":"bob","frames64":["dGV4dA==","/wA="]}`,
			`WHISPER bob 3F2A1B "text" "\xff\x00"`},
		{"evasive", zyre.Event{Kind: zyre.Evasive}, `{"type":"EVASIVE","peer":"ID","name":"bob"}`, `EVASIVE bob 3F2A1B`},
		{"exit", zyre.Event{Kind: zyre.Exit, Reason: zyre.ReasonGoodbye},
			`{"type":"EXIT","peer":"ID","name":"bob","reason":"goodbye"}`, `EXIT    bob 3F2A1B goodbye`},
		{"exit with losses", zyre.Event{Kind: zyre.Exit, Reason: zyre.ReasonExpired, Lost: 7},
			`{"type":"EXIT","peer":"ID","name":"bob","reason":"expired","lost":7}`,
			`EXIT    bob 3F2A1B expired, 7 of our messages may be lost`},
		{"leader", zyre.Event{Kind: zyre.Leader, Group: "CHAT"},
			`{"type":"LEADER","peer":"ID","name":"bob","group":"CHAT"}`, `LEADER  bob 3F2A1B CHAT`},
	}
	for _, tt := range tests {
		t.Run(tt.about, func(t *testing.T) {
			tt.ev.Peer, tt.ev.Name = bobID, "bob"
			if got, want := printed(t, &tt.ev, true), strings.ReplaceAll(tt.json, "ID", bobHex); got != want {
				t.Errorf("as JSON\n got %s\nwant %s", got, want)
			}
			if got, want := printed(t, &tt.ev, false), "09:08:07.006 "+tt.text; got != want {
				t.Errorf("as text\n got %s\nwant %s", got, want)
			}
		})
	}
}

func TestLongMessagesAreAbbreviatedOnlyOnATerminal(t *testing.T) {
	long := strings.Repeat("x", 1000)
	if line := printed(t, &zyre.Event{Kind: zyre.Whisper, Frames: [][]byte{[]byte(long)}}, false); !strings.HasSuffix(line, `"`+long+`"`) {
		t.Errorf("in a file: %s", line)
	}
	terminal := Printer{W: &sharedBuffer{terminal: true}}
	if got, want := string(terminal.appendFrame(nil, []byte(long))), `"`+long[:400]+`"… (1000 bytes)`; got != want {
		t.Errorf("on a terminal: %s", got)
	}
}

// printed returns the line that is printed for an event.
func printed(t *testing.T, ev *zyre.Event, asJSON bool) string {
	t.Helper()
	var out bytes.Buffer
	p := NewPrinter(&out, asJSON)
	p.Now = func() time.Time { return time.Date(2026, 1, 2, 9, 8, 7, 6e6, time.UTC) }
	p.Event(ev)
	if err := p.Flush(); err != nil {
		t.Fatal(err)
	}
	line, ok := strings.CutSuffix(out.String(), "\n")
	if !ok || strings.Contains(line, "\n") {
		t.Fatalf("%q is not one line", out.String())
	}
	return line
}

type brokenPipe struct{}

var errBroken = errors.New("broken pipe")

func (brokenPipe) Write([]byte) (int, error) { return 0, errBroken }

func TestAWriteErrorReachesFlush(t *testing.T) {
	p := NewPrinter(brokenPipe{}, true)
	p.Event(&zyre.Event{Kind: zyre.Evasive})
	if err := p.Flush(); !errors.Is(err, errBroken) {
		t.Errorf("flush: %v, want %v", err, errBroken)
	}
}
