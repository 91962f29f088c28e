package chatcmd

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"golang.org/x/term"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

// A screen is where a chat reads the user's lines.
type screen interface {
	// start is called once, when the chat is ready to be shown.
	start(core *talk.Chat, st *style, complete completer)
	// readLine waits for a line of the user. Its error is io.EOF when there are no more.
	readLine() input
	// prompt sets the prompt of the next line.
	prompt(text string)
	// bell rings the bell of a terminal.
	bell()
	// logs is where any goroutine can write log lines without spoiling the screen.
	logs() io.Writer
	// palette returns the colors of the screen.
	palette() console.Palette
	// close restores the terminal. It may be called again.
	close()
}

// A lineScreen is a screen on which a line stays as it was printed.
type lineScreen interface {
	screen
	// print shows lines. Any goroutine may call it, also while readLine waits.
	print(lines ...string)
}

// input is a line of the user, or the error that ended the input.
type input struct {
	line   string
	isText bool // it is no command, even if it begins with a slash
	err    error
}

// isKeyboard reports whether a person types the input.
func isKeyboard(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// openScreen returns a window if in and out are terminals, or lines with a prompt if
// lines is set. Otherwise, it returns plain lines.
func openScreen(in io.Reader, out, errs io.Writer, lines bool) (screen, error) {
	if !isKeyboard(in) || !console.IsTerminal(out) {
		return &plainScreen{in: bufio.NewReader(in), out: out, errs: errs}, nil
	}
	if lines {
		return openTerminal(in.(*os.File), out.(*os.File), errs)
	}
	return newWindow(in, out, errs), nil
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
	_, _ = fmt.Fprintln(s.out, strings.Join(lines, "\n")) // a closed pipe ends the process by signal
}

func (s *plainScreen) readLine() input {
	var line []byte
	for {
		part, err := s.in.ReadSlice('\n')
		line = append(line, part...)
		switch {
		case err == nil:
			return input{line: trimEnd(line)}
		case err == io.EOF && len(line) > 0:
			return input{line: trimEnd(line)}
		case err != bufio.ErrBufferFull:
			return input{err: err}
		case len(line) > console.MaxLine:
			return input{err: fmt.Errorf("a line of input is longer than %d bytes", console.MaxLine)}
		}
	}
}

// trimEnd drops the line end, of either kind.
func trimEnd(line []byte) string {
	n := len(line)
	if n > 0 && line[n-1] == '\n' {
		n--
	}
	if n > 0 && line[n-1] == '\r' {
		n--
	}
	return string(line[:n])
}

func (s *plainScreen) start(*talk.Chat, *style, completer) {}
func (s *plainScreen) bell()                               {}
func (s *plainScreen) prompt(string)                       {}
func (s *plainScreen) logs() io.Writer                     { return s.errs }
func (s *plainScreen) palette() console.Palette            { return console.Palette{} }
func (s *plainScreen) close()                              {}
