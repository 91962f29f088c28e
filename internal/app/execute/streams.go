package execute

import (
	"errors"
	"io"
	"os"
	"sync"
	"time"
)

const (
	// pieceSize is the most that is read from a command's output at a time.
	pieceSize = 64 << 10
	// lateTicks divides lateTime. Counting ticks, and not time, keeps a slow reader or a busy
	// computer from cutting off what a command has written before its end.
	lateTicks = 20
)

// streams connects a command's standard input, output and error, in this order, with those of a
// Command.
type streams struct {
	command *Command
	input   os.FileInfo // of theirs[0]; nil if that is closed
	theirs  [3]*os.File
	ours    [3]*os.File // the other ends of the pipes; nil where the command has a file of ours
}

func openStreams(c *Command) (*streams, error) {
	s := &streams{command: c}
	for i, stream := range []any{c.Stdin, c.Stdout, c.Stderr} {
		var err error
		switch f, isFile := stream.(*os.File); {
		case isFile:
			s.theirs[i] = f
		case i == 0:
			s.theirs[i], s.ours[i], err = os.Pipe()
		default:
			s.ours[i], s.theirs[i], err = os.Pipe()
		}
		if err != nil {
			s.closeTheirs()
			s.closeOurs()
			return nil, err
		}
	}
	s.input, _ = s.theirs[0].Stat()
	return s, nil
}

// closeTheirs closes our copies of the command's ends of the pipes.
func (s *streams) closeTheirs() {
	for i, f := range s.theirs {
		if s.ours[i] != nil {
			_ = f.Close() // Nothing was written to it.
		}
	}
}

func (s *streams) closeOurs() {
	for _, f := range s.ours {
		if f != nil {
			go f.Close() // On Windows, Close may wait for a Read.
		}
	}
}

// copy moves the bytes of the pipes, and calls fail if the output takes no more. The function
// that it returns waits for the last bytes, and returns that same error.
func (s *streams) copy(settled <-chan struct{}, fail func(error)) (wait func() error) {
	if in := s.ours[0]; in != nil {
		go func() {
			_, _ = io.Copy(in, s.command.Stdin) // A command need not read its input.
			_ = in.Close()
		}()
	}
	var pumps sync.WaitGroup
	var outputErr error
	if out := s.ours[1]; out != nil {
		pumps.Go(func() {
			outputErr = pump(s.command.Stdout, out, settled)
			if outputErr == nil {
				return
			}
			fail(outputErr)
			_ = pump(io.Discard, out, settled) // The command may print while it tidies up.
		})
	}
	if errs := s.ours[2]; errs != nil {
		pumps.Go(func() { _ = pump(s.command.Stderr, errs, settled) })
	}
	return func() error {
		pumps.Wait()
		s.closeOurs()
		return outputErr
	}
}

// pump copies a pipe to its end. A process in the background may keep the pipe open forever, so
// pump also returns lateTime after settled is closed.
func pump(w io.Writer, pipe *os.File, settled <-chan struct{}) error {
	type piece struct {
		size int
		err  error
	}
	buf := make([]byte, pieceSize)
	pieces := make(chan piece, 1)
	read := func() {
		size, err := pipe.Read(buf)
		pieces <- piece{size, err}
	}
	go read()
	var ticks <-chan time.Time
	for late := 0; late < lateTicks; {
		select {
		case <-settled:
			settled = nil
			ticks = time.Tick(lateTime / lateTicks)
		case <-ticks:
			late++
		case p := <-pieces:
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

// WriterFunc makes a writer of a function that takes all bytes or fails.
type WriterFunc func([]byte) error

// Write calls f.
func (f WriterFunc) Write(b []byte) (int, error) {
	if err := f(b); err != nil {
		return 0, err
	}
	return len(b), nil
}
