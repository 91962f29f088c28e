package ui

import (
	"errors"
	"io"
	"strings"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	// framesPerSecond limits how often the window is redrawn.
	framesPerSecond = 30
	// maxQueuedLines limits the entered lines that wait for the session.
	maxQueuedLines = 1024
	// lastRows is how many rows of the conversation stay on the terminal.
	lastRows = 15
)

// A window is a screen and display that uses the whole terminal: the conversation scrolls, the column
// beside it has rooms and people, and the input line is below.
type window struct {
	*feed
	in        io.Reader
	out, errs io.Writer
	colors    console.Palette
	lines     chan Input
	model     *windowModel // nil until start
	program   *tea.Program
	running   sync.WaitGroup
	ended     chan struct{} // closed when the program has ended
	err       error         // the program's result; set before ended is closed
	closing   sync.Once
}

func newWindow(in io.Reader, out, errs io.Writer) *window {
	return &window{
		feed: newFeed(), in: in, out: out, errs: errs, colors: console.PaletteOf(out),
		lines: make(chan Input, maxQueuedLines), ended: make(chan struct{}),
	}
}

func (w *window) Start(core *talk.Chat, st *Style, complete Completer) {
	w.model = newWindowModel(core, st, w.feed, complete, w.lines)
	w.program = tea.NewProgram(w.model, tea.WithInput(w.in), tea.WithOutput(lifecycle.Terminal(w.out)),
		tea.WithoutSignalHandler(), tea.WithFPS(framesPerSecond))
	w.running.Go(func() {
		defer close(w.ended)
		_, w.err = w.program.Run()
	})
	w.running.Go(w.passChanges)
}

// passChanges notifies the program that the feed has changed, at most once a frame.
func (w *window) passChanges() {
	for {
		select {
		case <-w.changed:
			w.program.Send(changedMsg{})
			<-time.After(time.Second / framesPerSecond)
		case <-w.ended:
			return
		}
	}
}

func (w *window) Palette() console.Palette { return w.colors }

func (w *window) Logs() io.Writer {
	if console.IsTerminal(w.errs) {
		return windowLog{w}
	}
	return w.errs
}

// ReadLine returns io.EOF on Ctrl-C, and on Ctrl-D in an empty line.
func (w *window) ReadLine() Input {
	select {
	case in := <-w.lines:
		return in
	case <-w.ended:
	}
	switch {
	case len(w.lines) > 0:
		return <-w.lines
	case w.err != nil && !errors.Is(w.err, tea.ErrInterrupted):
		return Input{Err: w.err}
	}
	return Input{Err: io.EOF}
}

// Close restores the terminal, and leaves the end of the conversation on it.
func (w *window) Close() {
	w.closing.Do(func() {
		var rows []string
		if w.program != nil {
			w.program.Quit()
			w.running.Wait()
			rows = w.model.tail(lastRows)
		} else {
			for _, it := range w.read().notices {
				rows = append(rows, it.text)
			}
		}
		for _, row := range rows {
			_, _ = io.WriteString(w.out, row+"\n")
		}
	})
}

// windowLog shows log lines in the conversation until the window has ended.
type windowLog struct{ w *window }

func (l windowLog) Write(b []byte) (int, error) {
	if clock.IsClosed(l.w.ended) {
		return l.w.errs.Write(b)
	}
	for line := range strings.Lines(string(b)) {
		l.w.Note(l.w.colors.Faint(console.Escape(strings.TrimSuffix(line, "\n"))))
	}
	return len(b), nil
}
