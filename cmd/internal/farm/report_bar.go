package farm

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// barCells is the width of the bar, without its brackets.
const barCells = 16

// A bar shows the progress of a run in the last line of a terminal.
type bar struct {
	terminal io.Writer // nil if there is none
	isShown  bool
}

func newBar(stderr io.Writer) bar {
	if !console.IsTerminal(stderr) {
		return bar{}
	}
	return bar{terminal: stderr}
}

func (b *bar) draw(s Status, done, failed int, took time.Duration) {
	// While no job is pending, the user may be typing input on this terminal.
	awaitsInput := s.Read == done && !s.InputDone
	if b.terminal == nil || awaitsInput {
		b.clear()
		return
	}
	b.isShown = true
	fmt.Fprint(b.terminal, "\r"+console.Fit(barText(s, done, failed, took), console.PageWidthOf(b.terminal)-1)+"\x1b[K")
}

func (b *bar) clear() {
	if b.isShown {
		b.isShown = false
		fmt.Fprint(b.terminal, "\r\x1b[K")
	}
}

func barText(s Status, done, failed int, took time.Duration) string {
	text := fmt.Sprintf("%d of at least %d", done, s.Read)
	if s.InputDone {
		full := done * barCells / max(s.Read, 1)
		text = fmt.Sprintf("[%s%s] %d of %d", strings.Repeat("#", full), strings.Repeat(".", barCells-full), done, s.Read)
	}
	if failed > 0 {
		text += fmt.Sprintf(", %d failed", failed)
	}
	switch {
	case s.Workers > 0 || s.Running > 0:
		text += fmt.Sprintf(", %d running on %s", s.Running, console.Count(s.Workers, "worker"))
	case s.SettingUp > 0:
		text += ", running --setup on " + console.Count(s.SettingUp, "worker")
	case s.Sending > 0:
		text += fmt.Sprintf(", sending files (%s so far)", usertext.Size(s.Sent))
	default:
		text += ", waiting for a worker"
	}
	return fmt.Sprintf("%s, %v", text, took.Truncate(time.Second))
}
