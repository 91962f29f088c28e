package chat

import (
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
)

// An input reads the lines of a screen. Nothing interrupts a read of standard input: the reader ends with the
// next line, or with the process. A session that replaces another therefore continues with the same input.
type input struct {
	screen ui.Screen
	lines  func() <-chan ui.Input // starts the reader; its last value is the error that ended the lines
	closed chan struct{}
}

func newInput(screen ui.Screen) *input {
	in := &input{screen: screen, closed: make(chan struct{})}
	in.lines = sync.OnceValue(func() <-chan ui.Input {
		lines := make(chan ui.Input)
		go in.read(lines)
		return lines
	})
	return in
}

func (in *input) read(lines chan<- ui.Input) {
	for {
		line := in.screen.ReadLine()
		select {
		case lines <- line:
		case <-in.closed:
			return
		}
		if line.Err != nil {
			return
		}
	}
}

// close closes the screen, and discards further lines.
func (in *input) close() {
	in.screen.Close()
	close(in.closed)
}
