//go:build long

package farm

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestLiveOutputArrivesWhileCommandsRun(t *testing.T) {
	long.ParallelIfQuick(t)
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addHookWorker(t, lan)
		cfg := withHooks(t, "sleep 1m", "fail")
		cfg.Live = true
		r := start(t.Context(), caller, cfg, 1, "sleep 2m")
		r.want(t, "--teardown failed", map[string]int{slept: 1})
		wantText(t, strings.Join(r.live, "\n"), `0s setup o "begun\n"
1m0s setup o "ended\n"
1m0s 1 o "begun\n"
3m0s 1 o "ended\n"
3m0s teardown e "oh no\n"`)
		if r.countNotices("oh no") != 0 {
			t.Errorf("the output was shown twice: %q", r.notices)
		}
	})
}

func TestLiveOutputOfAPlainServiceEndsWithItsLastPartialLine(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		defer serve(lan, WorkerConfig{Service: "test.plain", Run: perform}).Close(t.Context())
		r := start(t.Context(), caller, Config{Service: "test.plain", Live: true}, 1, "env")
		r.want(t, "", map[string]int{"ok: 0 []": 1})
		wantText(t, fmt.Sprint(r.live), `[0s 1 o "0 []"]`)
	})
}

func TestAnErrorWhilePrintingLiveOutputAbortsTheRun(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addWorker(lan, "w", 1, false)
		r := &run{outputErr: errors.New("broken pipe")}
		r.start(t.Context(), caller, Config{Live: true}, strings.NewReader("sleep 1h\n"))
		r.want(t, "broken pipe", map[string]int{"stopped: begun it was still running when the run ended": 1})
	})
}

func TestOnlyWholeLinesArePassedOn(t *testing.T) {
	var got []*Lines
	l := newLineSplitter(&Config{Live: true}, Lines{}, func(u update) { got = append(got, u.lines) })
	l.add(Stdout, []byte("a"))
	l.add(Stderr, []byte("x\ny"))
	l.add(Stdout, []byte("b\nc\nd"))
	l.flush()
	var text string
	for _, lines := range got {
		text += fmt.Sprintf("%c:%s|", lines.Stream, lines.Text)
	}
	wantText(t, text, "e:x\n|o:ab\nc\n|o:d|e:y|")

	got = nil
	l.add(Stdout, bytes.Repeat([]byte("é"), maxLiveLine/2+1))
	if len(got) != 1 || len(got[0].Text) != maxLiveLine-1 || !utf8.Valid(got[0].Text) || string(l.partial[Stdout]) != "éé" {
		t.Errorf("an endless line: %d parts, %d bytes pending", len(got), len(l.partial[Stdout]))
	}
}
