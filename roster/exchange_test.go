package roster

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/roster/internal/exchange"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestAnOutboxSendsEachMessageOnce(t *testing.T) {
	id := zyre.ID{1}
	box := &outbox{sendVersion: true, ask: true, sendRoster: true}
	x := &exchanger{current: new(rosterfile.Roster), outboxes: map[zyre.ID]*outbox{id: box}}
	var sent []string
	for range 4 {
		if frames := x.takeMessage(id, box); frames != nil {
			sent = append(sent, string(frames[0]))
		}
	}
	if !slices.Equal(sent, []string{exchange.Have, exchange.Want, exchange.Text}) || len(x.outboxes) != 0 {
		t.Errorf("sent %q, and %d outboxes remain", sent, len(x.outboxes))
	}
}

func TestMalformedMessagesAreIgnored(t *testing.T) {
	x := new(exchanger) // without an engine, which a message must therefore not reach
	x.receive(&zyre.Event{Kind: zyre.Shout, Frames: [][]byte{[]byte(exchange.Want), nil}})
	x.receive(&zyre.Event{Kind: zyre.Whisper, Frames: [][]byte{[]byte(exchange.Want)}})
	x.receive(&zyre.Event{Kind: zyre.Whisper, Frames: [][]byte{[]byte(exchange.Have), []byte("short")}})
	x.observe(&zyre.Event{Kind: zyre.Enter})
	if len(x.outboxes)+len(x.connected) != 0 {
		t.Errorf("outboxes %v, met %v", x.outboxes, x.connected)
	}
}

func TestIsSameFile(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string, modified int64) os.FileInfo {
		path := filepath.Join(dir, name)
		err := errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, time.Time{}, time.Unix(modified, 0)))
		info, statErr := os.Stat(path)
		if err != nil || statErr != nil {
			t.Fatal(err, statErr)
		}
		return info
	}
	first := write("a", "x", 1e9)
	for i, other := range []os.FileInfo{write("a", "x", 1e9), write("b", "x", 1e9), write("a", "xx", 1e9), write("a", "x", 2e9)} {
		if got := isSameFile(first, other); got != (i == 0) {
			t.Errorf("case %d: got %v", i, got)
		}
	}
}
