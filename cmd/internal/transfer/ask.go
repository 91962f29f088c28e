package transfer

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// Asker prompts the user to accept or decline each file, one at a time.
type Asker struct {
	out   io.Writer
	turn  chan struct{} // holds one value while a question is open
	lines chan string   // what the user types; closed at the end of input

	mu       sync.Mutex
	question string              // guarded by mu; the open one
	answers  map[askedAbout]bool // guarded by mu
}

// askedAbout identifies a file that the user has decided on. New content counts as another file.
type askedAbout struct {
	group, name string
	size        int64
	sha256      filemq.SHA256
}

// NewAsker returns an asker that reads answers from in until done is closed. An *os.File has
// to be a terminal.
func NewAsker(in io.Reader, out io.Writer, done <-chan struct{}) (*Asker, error) {
	if f, ok := in.(*os.File); ok && !console.IsTerminal(f) {
		return nil, console.Usagef("--ask needs a terminal for its prompts; without one, use --from and --max-file to limit what is received")
	}
	a := &Asker{out: out, turn: make(chan struct{}, 1), lines: make(chan string), answers: map[askedAbout]bool{}}
	go func() {
		defer close(a.lines)
		for typed := bufio.NewScanner(in); typed.Scan(); {
			select {
			case a.lines <- typed.Text():
			case <-done:
				return
			}
		}
	}()
	return a, nil
}

// Ask implements content.Options.Ask. It remembers the answer for each version of a file.
func (a *Asker) Ask(ctx context.Context, ev content.Event) bool {
	select {
	case a.turn <- struct{}{}:
	case <-ctx.Done():
		return false
	}
	defer func() { <-a.turn }()
	file := askedAbout{ev.Group, ev.File.Path, ev.File.Size, ev.File.SHA256}
	a.mu.Lock()
	yes, known := a.answers[file]
	a.mu.Unlock()
	if known {
		return yes
	}
	a.open(question(&ev))
	defer a.open("")
	for {
		select {
		case line, ok := <-a.lines:
			switch strings.ToLower(strings.TrimSpace(line)) {
			case "y", "yes":
				yes = true
			case "n", "no":
			case "":
				if !ok {
					return false
				}
			default:
				a.show()
				continue
			}
			a.mu.Lock()
			a.answers[file] = yes
			a.mu.Unlock()
			return yes
		case <-ctx.Done():
			a.hide()
			return false
		}
	}
}

// question returns the prompt, which names the sender and the file.
func question(ev *content.Event) string {
	size := "of unknown size"
	if ev.File.Size != filemq.Unknown {
		size = usertext.Size(ev.File.Size)
	}
	group := ""
	if ev.Group != "" {
		group = " for group " + console.Escape(ev.Group)
	}
	return fmt.Sprintf("%s is sending %s, %s%s. Receive it? [y/N] ", peerOf(ev), console.Escape(ev.File.Path), size, group)
}

// open displays text as the current prompt. An empty text removes the prompt.
func (a *Asker) open(text string) {
	a.mu.Lock()
	a.question = text
	a.mu.Unlock()
	a.show()
}

// show prints the open question, if there is one. a may be nil.
func (a *Asker) show() { a.print("") }

// hide clears the line of the open question, so that something else can be printed. a may be
// nil.
func (a *Asker) hide() { a.print("\r\x1b[K") }

func (a *Asker) print(text string) {
	if a == nil {
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.question == "" {
		return
	}
	if text == "" {
		text = "\r\x1b[K" + a.question // in place of a progress bar
	}
	_, _ = io.WriteString(a.out, text) // if the terminal is gone, nobody can answer anyway
}
