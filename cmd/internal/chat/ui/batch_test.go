package ui

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// sendBatch lets Mia send empty files named 1.jpg, 2.jpg and so on.
func (w *testWindow) sendBatch(count int) []talk.Message {
	var uploads []*talk.Upload
	for i := range count {
		u, err := w.mia.Stage(fmt.Sprintf("%d.jpg", i+1), 0)
		check.NoError(w.t, err)
		uploads = append(uploads, u)
	}
	check.NoError(w.t, w.mia.Send(w.t.Context(), talk.Conversation{Room: "CHAT"}, uploads...))
	return w.talk.Host().Messages("CHAT", count)
}

func TestAWindowShowsALargeBatchAsOneLine(t *testing.T) {
	w := newTestWindow(t, 120, 24)
	for _, m := range append(w.sendBatch(MaxListed), w.sendBatch(30)...) {
		w.style.Number(m)
	}
	w.want("5.jpg (0 bytes): /get 5", "1.jpg (0 bytes) and 29 more files: /get 6-35")
	check.Equal(t, "offers shown", strings.Count(w.shown(), "offers"), MaxListed+1)
}

func TestOnlyScriptsGetALineForEachFile(t *testing.T) {
	w := newTestWindow(t, 80, 24)
	batch := w.sendBatch(MaxListed + 1)
	for isPiped, want := range map[bool]int{true: len(batch), false: 1} {
		var out strings.Builder
		lines := newTranscript(&plainScreen{out: &out}, w.style, isPiped)
		lines.Said(batch[0])
		lines.Said(batch[1])
		lines.Recalled("CHAT", batch[2:])
		if got := out.String(); strings.Count(got, "offers") != want || strings.Contains(got, "more files") == isPiped {
			t.Errorf("piped: %v, output: %q", isPiped, got)
		}
	}
}

func TestABatchHasConsecutiveNumbers(t *testing.T) {
	w := newTestWindow(t, 80, 24)
	batch := w.sendBatch(3)
	single := w.sendBatch(1)[0]
	twin := batch[2]
	twin.ID = "another message with the same index"
	var got []int
	for _, m := range []talk.Message{batch[2], single, batch[0], twin, batch[1]} {
		got = append(got, w.style.Number(m))
	}
	if fmt.Sprint(got) != "[3 4 1 5 2]" {
		t.Errorf("got %v", got)
	}
}
