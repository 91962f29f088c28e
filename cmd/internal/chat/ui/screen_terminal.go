package ui

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/term"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// terminalScreen is a terminal that keeps the prompt below the lines that arrive while
// the user types.
type terminalScreen struct {
	t        *term.Terminal
	in       *os.File
	out      io.Writer
	errs     io.Writer
	colors   console.Palette
	before   *term.State
	unresize func()
	closing  sync.Once
	complete atomic.Pointer[Completer] // Start may replace it during a read
}

func openTerminal(in *os.File, out, errs io.Writer) (*terminalScreen, error) {
	before, err := term.MakeRaw(int(in.Fd()))
	if err != nil {
		return nil, fmt.Errorf("preparing the terminal: %w", err)
	}
	s := &terminalScreen{in: in, out: out, errs: errs, colors: console.PaletteOf(out), before: before}
	refuse := func(text string) { s.print(s.colors.Faint("* ") + text) }
	s.t = term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{newPasteReader(in, refuse), draftWriter{out}}, "")
	s.t.SetBracketedPasteMode(true)
	s.t.AutoCompleteCallback = s.onKey
	resize := func() {
		if width, height, err := term.GetSize(int(console.FileOf(out).Fd())); err == nil && width > 0 {
			_ = s.t.SetSize(width, height)
		}
	}
	resize()
	s.unresize = onResize(resize)
	return s, nil
}

func (s *terminalScreen) Start(_ *talk.Chat, _ *Style, complete Completer) {
	s.complete.Store(&complete)
}

func (s *terminalScreen) onKey(line string, pos int, key rune) (string, int, bool) {
	complete := s.complete.Load()
	if key != '\t' || pos != len(line) || complete == nil {
		return "", 0, false
	}
	done := (*complete)(line)
	return done, len(done), true
}

func (s *terminalScreen) print(lines ...string) { _, _ = fmt.Fprintln(s.t, strings.Join(lines, "\n")) }

// ReadLine returns io.EOF on Ctrl-C, and on Ctrl-D in an empty line.
func (s *terminalScreen) ReadLine() Input {
	draft, err := s.t.ReadLine()
	if err != nil {
		return Input{Err: err}
	}
	return inputOf(draft)
}

func (s *terminalScreen) Bell()                    { _, _ = io.WriteString(s.out, "\a") }
func (s *terminalScreen) Prompt(text string)       { s.t.SetPrompt(text) }
func (s *terminalScreen) Palette() console.Palette { return s.colors }

// Logs writes above the prompt if standard error is this terminal too.
func (s *terminalScreen) Logs() io.Writer {
	if console.IsTerminal(s.errs) {
		return s.t
	}
	return s.errs
}

func (s *terminalScreen) Close() {
	s.closing.Do(func() {
		s.unresize()
		s.t.SetBracketedPasteMode(false)
		s.t.SetPrompt("")                        // otherwise a late log line would redraw the prompt
		_, _ = io.WriteString(s.out, "\r\x1b[K") // erase the prompt
		_ = term.Restore(int(s.in.Fd()), s.before)
	})
}

// A draftWriter renders the placeholder characters in the input line.
type draftWriter struct{ w io.Writer }

func (d draftWriter) Write(b []byte) (int, error) {
	if _, err := io.WriteString(d.w, shownDraft.Replace(string(b))); err != nil {
		return 0, err
	}
	return len(b), nil
}
