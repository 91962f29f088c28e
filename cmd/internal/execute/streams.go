package execute

import (
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

const (
	// chunkSize is the most that is read from a command's output at a time.
	chunkSize = 64 << 10
	// lingerTicks divides lingerTime. pump counts ticks instead of elapsed time because a ticker drops
	// ticks while nobody receives. So a slow reader or a busy host cannot cut off output that the
	// command wrote before it exited.
	lingerTicks = 20
)

// streams connects a process to the streams of a Command. The arrays are indexed by file descriptor.
type streams struct {
	command *Command
	input   os.FileInfo // identifies the file behind child[0]; nil if that is closed
	child   [3]*os.File
	parent  [3]*os.File // our ends of the pipes; nil where the command uses a file directly
}

func openStreams(c *Command) (*streams, error) {
	s := &streams{command: c}
	stdin, _ := c.Stdin.(*os.File)
	for i, f := range []*os.File{stdin, console.FileOf(c.Stdout), console.FileOf(c.Stderr)} {
		var err error
		switch {
		case f != nil:
			s.child[i] = f
		case i == 0:
			s.child[i], s.parent[i], err = os.Pipe()
		default:
			s.parent[i], s.child[i], err = os.Pipe()
		}
		if err != nil {
			s.closeChildEnds()
			s.closeParentEnds()
			return nil, err
		}
	}
	s.input, _ = s.child[0].Stat()
	return s, nil
}

// closeChildEnds closes our copies of the command's ends of the pipes.
func (s *streams) closeChildEnds() {
	for i, f := range s.child {
		if s.parent[i] != nil {
			_ = f.Close() // Nothing was written to it.
		}
	}
}

func (s *streams) closeParentEnds() {
	for _, f := range s.parent {
		if f != nil {
			go f.Close() // On Windows, Close may wait for a Read.
		}
	}
}

// copy starts copying the pipes, and calls fail if writing standard output fails. settled is closed
// when the command has exited. wait waits for the remaining output, and returns that write error.
func (s *streams) copy(settled <-chan struct{}, fail func(error)) (wait func() error) {
	if in := s.parent[0]; in != nil {
		go func() {
			_, _ = io.Copy(in, s.command.Stdin) // A command need not read its input.
			_ = in.Close()
		}()
	}
	var pumps sync.WaitGroup
	var outputErr error
	if out := s.parent[1]; out != nil {
		pumps.Go(func() {
			outputErr = pump(s.command.Stdout, out, settled)
			if outputErr == nil {
				return
			}
			fail(outputErr)
			_ = pump(io.Discard, out, settled) // Keep reading, so that the command does not block while it cleans up.
		})
	}
	if errs := s.parent[2]; errs != nil {
		pumps.Go(func() { _ = pump(s.command.Stderr, errs, settled) })
	}
	return func() error {
		pumps.Wait()
		return outputErr
	}
}

// discardOutput reads the output pipes until they are closed. Without a reader, a daemon that writes
// to them would block, or be killed by SIGPIPE.
func (s *streams) discardOutput() {
	for _, f := range s.parent[1:] {
		if f != nil {
			go func() { _, _ = io.Copy(io.Discard, f) }()
		}
	}
}

// pump copies a pipe until EOF. A background process may keep the pipe open forever, so pump also
// returns lingerTime after settled is closed.
func pump(w io.Writer, pipe *os.File, settled <-chan struct{}) error {
	type chunk struct {
		size int
		err  error
	}
	buf := make([]byte, chunkSize)
	chunks := make(chan chunk, 1)
	read := func() {
		size, err := pipe.Read(buf)
		chunks <- chunk{size, err}
	}
	go read()
	var ticks <-chan time.Time
	for late := 0; late < lingerTicks; {
		select {
		case <-settled:
			settled = nil
			ticks = time.Tick(lingerTime / lingerTicks)
		case <-ticks:
			late++
		case p := <-chunks:
			if errors.Is(p.err, io.EOF) {
				return nil
			}
			if p.err != nil {
				return p.err
			}
			if _, err := w.Write(buf[:p.size]); err != nil {
				return err
			}
			go read()
		}
	}
	return nil
}

// WriterFunc adapts a function that either consumes all bytes or fails to an io.Writer.
type WriterFunc func([]byte) error

// Write calls f.
func (f WriterFunc) Write(b []byte) (int, error) {
	if err := f(b); err != nil {
		return 0, err
	}
	return len(b), nil
}
