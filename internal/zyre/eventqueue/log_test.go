package eventqueue

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestLogLinesWaitForTheirReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		terminal := hosttest.NewStalledBuffer()
		log, lines := NewLogger(slog.New(slog.NewTextHandler(terminal, nil)))
		log = log.With("a", 1).WithGroup("g").With("b", 2)
		log.Info("first")
		synctest.Wait()
		for i := range 2 * maxLines {
			log.Info(fmt.Sprint("line ", i))
		}
		terminal.Resume()
		lines.Close(t.Context())
		text := terminal.String()
		if n := strings.Count(text, "\n"); n != 1+maxLines {
			t.Errorf("%d lines, want %d", n, 1+maxLines)
		}
		for _, want := range []string{
			"msg=first a=1 g.b=2\n", fmt.Sprintf(`msg="line %d" a=1 g.b=2 g.lines_dropped=%d`, maxLines, maxLines), "line 511",
		} {
			if !strings.Contains(text, want) {
				t.Errorf("no %q in\n%.500s", want, text)
			}
		}
		if strings.Count(text, "lines_dropped") != 1 {
			t.Error("missing lines are reported more than once")
		}
	})
}
