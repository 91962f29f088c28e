package ui

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"golang.org/x/term"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// A Screen reads the user's input, one line at a time.
type Screen interface {
	// Start is called when a chat is ready to be shown. The full-screen window shows only one chat.
	Start(core *talk.Chat, st *Style, complete Completer)
	// ReadLine waits for the user to enter a line. It returns io.EOF at the end of the input.
	ReadLine() Input
	// Prompt sets the prompt of the next line.
	Prompt(text string)
	// Bell rings the bell of a terminal.
	Bell()
	// Logs returns a writer to which any goroutine can log without corrupting the screen.
	Logs() io.Writer
	// Palette returns the colors of the screen.
	Palette() console.Palette
	// Close restores the terminal. It is safe to call more than once.
	Close()
}

// A lineScreen is a screen on which a line stays as it was printed.
type lineScreen interface {
	Screen
	// print shows lines. Any goroutine may call it, even while readLine waits.
	print(lines ...string)
}

// Input is a line that the user has entered, or the error that ended the input.
type Input struct {
	Line   string
	IsText bool // it is not a command, even if it begins with a slash
	Err    error
}

// IsKeyboard reports whether a person types the input.
func IsKeyboard(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// IsNullDevice reports whether the input is the null device, which also replaces a closed standard input.
func IsNullDevice(in io.Reader) bool {
	f, ok := in.(*os.File)
	if !ok || IsKeyboard(in) {
		return false
	}
	info, err := f.Stat()
	return err != nil || info.Mode()&os.ModeCharDevice != 0
}

// OpenScreen returns a full-screen window if in and out are terminals, or a prompt if lines is also set.
// Otherwise, it returns a screen that reads and writes plain lines.
func OpenScreen(in io.Reader, out, errs io.Writer, lines bool) (Screen, error) {
	if !IsKeyboard(in) || !console.IsTerminal(out) {
		return &plainScreen{in: bufio.NewReader(in), out: out, errs: errs}, nil
	}
	if lines {
		return openTerminal(in.(*os.File), out, errs)
	}
	return newWindow(in, out, errs), nil
}

// IsPiped reports whether a screen reads and writes plain lines, as for a script.
func IsPiped(s Screen) bool {
	_, ok := s.(*plainScreen)
	return ok
}

// IsWindow reports whether a screen is the full-screen window.
func IsWindow(s Screen) bool {
	_, ok := s.(*window)
	return ok
}

// plainScreen reads and writes lines, for pipes and files.
type plainScreen struct {
	in   *bufio.Reader
	mu   sync.Mutex
	out  io.Writer // guarded by mu
	errs io.Writer
}

func (s *plainScreen) print(lines ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, _ = fmt.Fprintln(s.out, strings.Join(lines, "\n")) // A failure cancels the command's context.
}

func (s *plainScreen) ReadLine() Input {
	var line []byte
	for {
		part, err := s.in.ReadSlice('\n')
		line = append(line, part...)
		switch {
		case err == nil, err == io.EOF && len(line) > 0:
			return Input{Line: trimEnd(line)}
		case err != bufio.ErrBufferFull:
			return Input{Err: err}
		case len(line) > console.MaxLine:
			return Input{Err: fmt.Errorf("a line of input is longer than %d bytes", console.MaxLine)}
		}
	}
}

// trimEnd drops the line end, of either kind.
func trimEnd(line []byte) string {
	return strings.TrimSuffix(strings.TrimSuffix(string(line), "\n"), "\r")
}

func (s *plainScreen) Start(*talk.Chat, *Style, Completer) {}
func (s *plainScreen) Bell()                               {}
func (s *plainScreen) Prompt(string)                       {}
func (s *plainScreen) Logs() io.Writer                     { return s.errs }
func (s *plainScreen) Palette() console.Palette            { return console.Palette{} }
func (s *plainScreen) Close()                              {}

// A Completer extends the last word of a line as far as it is unambiguous.
type Completer func(line string) string
