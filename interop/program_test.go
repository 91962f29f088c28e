//go:build interop

package interop

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"testing"
	"time"
)

// program is a third-party program. It reads commands and prints events, both as JSON objects, one per line.
type program struct {
	t      *testing.T
	name   string
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	up     programEvent // its first event
	events *transcript[programEvent]
	exited chan struct{}
}

// programEvent is an event of a third-party program. Each event uses some of the fields.
type programEvent struct {
	Event    string `json:"event"`
	PID      int    `json:"pid"`
	Peer     string `json:"peer"`
	Name     string `json:"name"`
	Group    string `json:"group"`
	Endpoint string `json:"endpoint"`
	Socket   string `json:"socket"`
	Identity []byte `json:"identity"`
	content
	Frames      []content         `json:"frames"`
	Headers     map[string]string `json:"headers"`
	Count       int               `json:"count"`
	Counts      map[string]int    `json:"counts"`
	Wrong       []string          `json:"wrong"`
	Sequence    int               `json:"sequence"`
	Status      int               `json:"status"`
	Description struct {
		Groups []string `json:"groups"`
	} `json:"description"`
}

// startProgram runs argv in directory dir on host and waits until the program is ready. The program is killed
// at the end of the test.
func startProgram(t *testing.T, host host, dir string, argv ...string) *program {
	t.Helper()
	return startBy(t, host.run(), dir, argv...)
}

// startBy is like startProgram, but for any host: run is the command that starts a program
// there.
func startBy(t *testing.T, run []string, dir string, argv ...string) *program {
	t.Helper()
	argv = append(slices.Clone(run), argv...)
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Dir = dir
	cmd.Stderr = t.Output()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	p := &program{
		t: t, name: argv[len(argv)-1], cmd: cmd, stdin: stdin,
		events: newTranscript[programEvent](), exited: make(chan struct{}),
	}
	go p.read(stdout)
	t.Cleanup(p.kill)
	p.up = p.await(within(t, stepTimeout), "up")
	if p.up.PID != cmd.Process.Pid {
		t.Fatalf("%s runs as process %d under %d: a kill would miss it", p.name, p.up.PID, cmd.Process.Pid)
	}
	return p
}

// read collects the program's events until its standard output ends.
func (p *program) read(stdout io.Reader) {
	defer close(p.exited)
	lines := bufio.NewReaderSize(stdout, 1<<20)
	for {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			p.events.end(fmt.Errorf("%s has ended: %w", p.name, errors.Join(err, p.cmd.Wait())))
			return
		}
		var event programEvent
		if err := json.Unmarshal(line, &event); err != nil {
			event.Event = fmt.Sprintf("unreadable line %.100q: %v", line, err)
		}
		p.events.add(event)
	}
}

// do sends a command to the program.
func (p *program) do(command string, args ...any) {
	p.t.Helper()
	object := map[string]any{"do": command}
	for i := 0; i+1 < len(args); i += 2 {
		object[args[i].(string)] = args[i+1]
	}
	line, err := json.Marshal(object)
	if err != nil {
		p.t.Fatal(err)
	}
	if _, err := p.stdin.Write(append(line, '\n')); err != nil {
		p.t.Fatalf("%s takes no commands: %v", p.name, err)
	}
}

// await returns the next event of that name that meets all conditions.
func (p *program) await(ctx context.Context, event string, conditions ...func(*programEvent) bool) programEvent {
	p.t.Helper()
	said, _ := p.awaitAt(ctx, event, conditions...)
	return said
}

// awaitAt is like await, and also returns the time of arrival.
func (p *program) awaitAt(
	ctx context.Context, event string, conditions ...func(*programEvent) bool,
) (programEvent, time.Time) {
	p.t.Helper()
	said, at, err := p.events.take(ctx, func(e *programEvent) bool {
		if e.Event != event {
			return false
		}
		for _, fulfilled := range conditions {
			if !fulfilled(e) {
				return false
			}
		}
		return true
	})
	if err != nil {
		p.t.Fatalf("%s did not report %q: %v\n%v", p.name, event, err, p.events)
	}
	return said, at
}

// refute fails the test if the program has reported such an event.
func (p *program) refute(event string) {
	p.t.Helper()
	if n := p.events.count(func(e *programEvent) bool { return e.Event == event }); n > 0 {
		p.t.Errorf("%s reported %q %d times\n%v", p.name, event, n, p.events)
	}
}

// refuteFor fails the test if the program reports one of these events within d.
func (p *program) refuteFor(d time.Duration, events ...string) {
	p.t.Helper()
	said, _, err := p.events.take(within(p.t, d), func(e *programEvent) bool {
		return slices.Contains(events, e.Event)
	})
	if !errors.Is(err, context.DeadlineExceeded) {
		p.t.Errorf("%s reported %+v (%v)\n%v", p.name, said, err, p.events)
	}
}

// kill ends the process like kill -9 and waits until it has ended.
func (p *program) kill() {
	_ = p.cmd.Process.Kill() // fails only if the process has already ended
	<-p.exited
}
