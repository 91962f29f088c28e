package actor

import (
	"bufio"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
)

// ErrProcess is matched by the error of a request to a process that has exited.
var ErrProcess = errors.New("the process has exited")

// Process is a Home in another process, which can be killed and suspended. The process
// runs a program that calls Serve.
type Process struct {
	cmd     *exec.Cmd
	out     io.ReadCloser
	sink    Sink
	records history.Decoder // used by read
	record  history.Record  // used by read
	ended   chan struct{}   // closed when the process has ended and all its output was read

	write sync.Mutex // held while a request is written to in
	in    io.WriteCloser

	mu      sync.Mutex
	last    int                 // guarded by mu; number of the last request
	waiting map[int]chan answer // guarded by mu; nil once the process has ended
	why     error               // guarded by mu; how it ended
}

// StartProcess starts cmd, which must not have been started, and takes over its standard input and
// output. The caller must call End or Kill.
func StartProcess(cmd *exec.Cmd, sink Sink) (*Process, error) {
	in, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	ownProcessGroup(cmd)
	inherit(cmd)
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &Process{cmd: cmd, in: in, out: out, sink: sink, ended: make(chan struct{}), waiting: map[int]chan answer{}}
	go p.read()
	return p, nil
}

// read reads frames until the process has ended.
func (p *Process) read() {
	defer close(p.ended)
	defer p.sink.End()
	err := p.frames()
	if err != nil {
		_ = p.cmd.Process.Kill() // it does not speak the protocol
	}
	if died := p.cmd.Wait(); err == nil {
		err = died
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.why = err
	for _, waits := range p.waiting {
		close(waits)
	}
	p.waiting = nil
}

func (p *Process) frames() error {
	r := bufio.NewReaderSize(p.out, 64<<10)
	var buf []byte
	for {
		kind, body, err := readFrame(r, &buf)
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, os.ErrClosed) {
			return nil // a killed process ends within a frame
		}
		if err != nil {
			return err
		}
		switch {
		case kind == frameRecord:
			if _, err = p.records.Next(body, &p.record); err == nil {
				p.sink.Record(&p.record)
			}
		case kind == frameTime && len(body) == 8:
			p.sink.Time(int64(binary.BigEndian.Uint64(body)))
		case kind == frameAnswer:
			err = p.answered(body)
		default:
			err = fmt.Errorf("actor: unexpected frame of kind %q with %d bytes", kind, len(body))
		}
		if err != nil {
			return err
		}
	}
}

func (p *Process) answered(body []byte) error {
	var a answer
	if err := json.Unmarshal(body, &a); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if waits := p.waiting[a.N]; waits != nil {
		delete(p.waiting, a.N)
		waits <- a // buffered, so this never blocks
	}
	return nil
}

// Do implements Home. The error matches ErrProcess if the process has exited.
func (p *Process) Do(ctx context.Context, ask Ask, into any) error {
	waits := make(chan answer, 1)
	p.mu.Lock()
	if p.waiting == nil {
		defer p.mu.Unlock()
		return p.endedError()
	}
	p.last++
	n := p.last
	p.waiting[n] = waits
	p.mu.Unlock()
	p.send(request{N: n, Ask: ask})
	select {
	case a, ok := <-waits:
		if !ok {
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.endedError()
		}
		return a.take(into)
	case <-ctx.Done():
		p.mu.Lock()
		delete(p.waiting, n)
		p.mu.Unlock()
		p.send(request{N: n, Stop: true})
		return ctx.Err()
	}
}

// endedError returns the error of a request to an ended process. The caller must hold mu.
func (p *Process) endedError() error {
	if p.why == nil {
		return ErrProcess
	}
	return fmt.Errorf("%w: %w", ErrProcess, p.why)
}

func (a *answer) take(into any) error {
	if a.Error != "" {
		return errors.New(a.Error)
	}
	if into == nil || len(a.Data) == 0 {
		return nil
	}
	return json.Unmarshal(a.Data, into)
}

// send writes a request. If the process has ended, read notices.
func (p *Process) send(r request) {
	line, err := json.Marshal(r)
	if err != nil {
		return // all fields of Ask can be marshaled
	}
	p.write.Lock()
	defer p.write.Unlock()
	_, _ = p.in.Write(append(line, '\n'))
}

// PID returns the process ID.
func (p *Process) PID() int { return p.cmd.Process.Pid }

// Kill kills the process, and waits until all of its output has been read. It is not an error if
// the process has already exited.
func (p *Process) Kill() error {
	err := p.cmd.Process.Kill()
	if errors.Is(err, os.ErrProcessDone) {
		err = nil
	}
	<-p.ended
	return err
}

// End stops all actors gracefully, and waits for the process to exit. If that takes longer than
// timeout, End kills the process and returns an error.
func (p *Process) End(timeout time.Duration) error {
	p.write.Lock()
	_ = p.in.Close()
	p.write.Unlock()
	select {
	case <-p.ended:
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.why
	case <-time.After(timeout):
		return errors.Join(fmt.Errorf("process %d did not exit within %v and was killed", p.PID(), timeout), p.Kill())
	}
}
