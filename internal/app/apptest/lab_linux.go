package apptest

import (
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/zyremesh/go-zyre/internal/text/safetext"
	"github.com/zyremesh/go-zyre/tester/netlab"
	"github.com/zyremesh/go-zyre/tester/report"
)

// gracePeriod is how long the programs may take to exit after SIGTERM.
const gracePeriod = 2 * time.Second

// wifi is the medium of Config.WiFi.
var wifi = netlab.Radio{Rate: 20_000_000, Delay: 5 * time.Millisecond, Loss: 0.01, BroadcastLoss: 0.3}

// A lab runs one test inside the sandbox.
type lab struct {
	*labRequest
	network  *netlab.Lab
	hosts    []*host // host I is at I-1
	outputs  []*throttle
	checker  *host
	began    time.Time
	abort    context.CancelFunc // ends the test early
	watchers sync.WaitGroup     // one for each run of a program
	over     atomic.Bool        // the programs are being stopped, so their exits are not failures
	failure  atomic.Pointer[string]

	mu       sync.Mutex
	messages *gob.Encoder // guarded by mu
}

// runAsLab reads a request and runs the test. EOF on requests interrupts it.
func runAsLab(requests io.Reader, messages io.Writer) error {
	l := &lab{labRequest: &labRequest{}, messages: gob.NewEncoder(messages)}
	if err := gob.NewDecoder(requests).Decode(l.labRequest); err != nil {
		return err
	}
	ctx, interrupt := context.WithCancel(context.Background())
	defer interrupt()
	go func() {
		_, _ = io.Copy(io.Discard, requests) // A read error counts as EOF.
		interrupt()
	}()
	// The network is not closed, because it ends with the sandbox.
	if err := l.build(ctx); err != nil {
		return l.send(message{Outcome: &outcome{SetupError: err.Error()}})
	}
	return l.send(message{Outcome: l.test(ctx)})
}

func (l *lab) send(m message) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if m.Event != nil {
		m.Event.At = time.Since(l.began)
	}
	return l.messages.Encode(m)
}

// emit adds an event to the timeline, with the current time.
func (l *lab) emit(e Event) {
	_ = l.send(message{Event: &e}) // If the caller is gone, the EOF on the input ends the test.
}

// build makes the network and the hosts.
func (l *lab) build(ctx context.Context) (err error) {
	if l.network, err = netlab.New(ctx); err != nil {
		return err
	}
	var lan *netlab.Bridge
	if l.WiFi {
		lan, err = l.network.Radio(wifi)
	} else {
		lan, err = l.network.Bridge(ctx)
	}
	if err != nil {
		return err
	}
	for number := 1; number <= l.Hosts; number++ {
		h, err := newHost(ctx, l.network, lan, number)
		if err != nil {
			return err
		}
		h.dir = filepath.Join(l.Dir, HostName(number))
		h.env = append(environmentIn(l.Env, h.dir), hostVariable+"="+strconv.Itoa(number))
		l.hosts = append(l.hosts, h)
		l.outputs = append(l.outputs, newThrottle(HostName(number), l.emit))
	}
	if l.checker, err = newHost(ctx, l.network, lan, l.Hosts+1); err != nil {
		return err
	}
	l.checker.dir = l.Dir
	l.checker.env = environmentIn(l.Env, l.Dir)
	return nil
}

// test runs the programs, the faults and the check.
func (l *lab) test(interrupted context.Context) *outcome {
	ctx, abort := context.WithCancel(interrupted)
	defer abort()
	l.abort = abort
	l.began = time.Now()
	l.emit(Event{Type: Note, Text: fmt.Sprintf("seed %d, %s of faults: %s", l.Seed, shortDuration(l.Duration), FormatKinds(l.Kinds))})
	for _, note := range l.Notes {
		l.emit(Event{Type: Note, Text: note})
	}
	var checked *report.Check
	err := l.startPrograms()
	if err == nil {
		err = l.causeFaults(ctx)
	}
	if err == nil && l.Check != "" {
		checked, err = l.awaitCheck(ctx)
	}
	l.stopPrograms()
	programs := report.Check{Name: "programs", Want: "no error", Got: "none ended with an error", OK: true}
	end := &outcome{}
	switch failure := l.failure.Load(); {
	case failure != nil:
		programs.Got = *failure
		programs.OK = false
	case err != nil && interrupted.Err() != nil:
		end.Incomplete = "interrupted"
	case err != nil:
		end.Incomplete = safetext.Line(err.Error())
	}
	end.Checks = append(end.Checks, programs)
	if checked != nil {
		end.Checks = append(end.Checks, *checked)
	}
	return end
}

func (l *lab) startPrograms() (err error) {
	for _, h := range l.hosts {
		err = errors.Join(err, l.startProgram(h))
	}
	return err
}

// startProgram starts the program of a host, and watches for its end.
func (l *lab) startProgram(h *host) error {
	name := HostName(h.number)
	output := l.outputs[h.number-1]
	p, err := h.start(l.Command, output.onLine)
	if err != nil {
		return fmt.Errorf("starting %s: %w", name, err)
	}
	l.watchers.Go(func() {
		<-p.exited
		if l.over.Load() || p.wasKilled() {
			return
		}
		at := time.Since(l.began)
		p.awaitOutput(drainTimeout)
		output.flush()
		ended := "ended with " + describeEnd(p.status)
		if p.status == 0 {
			l.emit(Event{Type: Note, Source: name, Text: ended})
			return
		}
		l.emit(Event{Type: Failed, Source: name, Text: ended})
		failure := fmt.Sprintf("%s %s after %.1f s", name, ended, at.Seconds())
		l.failure.CompareAndSwap(nil, &failure)
		l.abort()
	})
	return nil
}

// stopPrograms stops all processes of the hosts, and emits their remaining output.
func (l *lab) stopPrograms() {
	l.over.Store(true)
	l.emit(Event{Type: Note, Text: "stopping the programs"})
	for _, h := range l.hosts {
		h.signal(syscall.SIGTERM)
		h.thaw()
	}
	late := time.Now().Add(gracePeriod)
	for i, h := range l.hosts {
		for len(h.processes()) > 0 && time.Now().Before(late) {
			time.Sleep(pollInterval)
		}
		h.kill()
		l.outputs[i].flush()
	}
	l.watchers.Wait()
}
