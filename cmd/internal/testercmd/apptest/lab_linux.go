package apptest

import (
	"cmp"
	"context"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/tester/netlab"
	"github.com/zyremesh/go-zyre/tester/report"
)

// wifi is the medium of Config.WiFi.
var wifi = netlab.Radio{Rate: 20_000_000, Delay: 5 * time.Millisecond, Loss: 0.01, BroadcastLoss: 0.3}

// fastRadio replaces the switch in tests with delays, because only a radio can delay packets.
var fastRadio = netlab.Radio{Rate: 1_000_000_000}

// A lab runs one test inside the sandbox.
type lab struct {
	*labRequest
	network    *netlab.Lab
	hosts      []*host // host I is at I-1
	workload   *host   // nil without Config.Workload
	checker    *host
	began      time.Time
	abort      context.CancelFunc // ends the test early
	partitions []*fault           // the active splits, cuts and power faults
	hasRadio   bool               // the network can delay packets
	timetable  *timetable
	injections chan *injection
	injected   int // the number of faults that the workload has injected
	refusals   refusals
	faultsOver chan struct{} // closed when the workload has received SIGTERM, so that a refusal cannot fail it
	result     outcome       // filled in as the test proceeds

	// The first failure of a program and of the workload, or nil.
	programFailure, workloadFailure atomic.Pointer[string]
	// workloadSuccess is the verdict on a workload that does not fail. It is empty until the first fault.
	workloadSuccess string

	// faultMu is held while a fault begins or ends. The tools for that run on the hosts, so no host may be
	// killed concurrently.
	faultMu sync.Mutex

	mu       sync.Mutex
	messages *gob.Encoder // guarded by mu
}

// runAsLab reads a request and runs the test. EOF on requests interrupts it.
func runAsLab(requests io.Reader, messages io.Writer) error {
	l := &lab{labRequest: &labRequest{}, messages: gob.NewEncoder(messages)}
	if err := gob.NewDecoder(requests).Decode(l.labRequest); err != nil {
		return err
	}
	l.timetable = newTimetable(l.effectivePlan())
	l.injections = make(chan *injection)
	l.faultsOver = make(chan struct{})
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
	if !l.copiesFromDisks() {
		return l.send(message{Outcome: l.test(ctx)})
	}
	// The files must be copied from the disks even if the caller is killed.
	signal.Notify(make(chan os.Signal, 1), unix.SIGPIPE)
	result := l.test(ctx)
	if err := l.keepFiles(context.WithoutCancel(ctx)); err != nil {
		result.Incomplete = strings.TrimPrefix(result.Incomplete+"; "+usertext.Line(err.Error()), "; ")
	}
	result.Edited = l.editedFiles()
	return l.send(message{Outcome: result})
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

// build creates the network and the hosts.
func (l *lab) build(ctx context.Context) (err error) {
	// With the same path as in the first run, even absolute paths in the commands refer to the new files.
	if l.StandIn != "" {
		if err := unix.Mount(l.StandIn, l.Dir, "", unix.MS_BIND, ""); err != nil {
			return fmt.Errorf("mounting %s on %s: %w", l.StandIn, l.Dir, err)
		}
	}
	l.network, err = netlab.New(ctx)
	if err != nil {
		return err
	}
	var lan *netlab.Bridge
	switch {
	case l.WiFi:
		lan, err = l.addRadio(wifi)
	case l.mayUse(Delay):
		lan, err = l.addRadio(fastRadio)
	default:
		lan, err = l.network.Bridge(ctx)
	}
	if err != nil {
		return err
	}
	for number := 1; number <= l.Hosts; number++ {
		h, err := l.addHost(ctx, lan, number, HostName(number), l.Command)
		if err != nil {
			return err
		}
		l.hosts = append(l.hosts, h)
	}
	if err := mountNames(l.hosts); err != nil {
		l.Notes = append(l.Notes, fmt.Sprintf("host names may not resolve, so use addresses: %v", err))
	}
	l.checker, err = l.addHost(ctx, lan, l.Hosts+1, checkName, nil)
	if err == nil && l.Workload != "" {
		l.workload, err = l.addHost(ctx, lan, workloadNumber(l.Hosts), workloadName, []string{shellPath, "-c", l.Workload})
	}
	if err == nil && l.mayUse(Reset) {
		err = checkReset(ctx)
	}
	if err == nil && l.mayUse(Power) {
		err = l.mountDisks(ctx)
	}
	if err == nil {
		err = errors.Join(l.linkTool(), l.acceptInjections())
	}
	return err
}

func (l *lab) addRadio(quality netlab.Radio) (*netlab.Bridge, error) {
	if err := unix.Access("/dev/net/tun", unix.R_OK|unix.W_OK); err != nil {
		return nil, fmt.Errorf("the delay fault and --link wifi need read and write access to /dev/net/tun: %w", err)
	}
	l.hasRadio = true
	return l.network.Radio(quality)
}

// addHost creates a host for a command. Numbers above l.Hosts are for the check and the workload, which
// share the top directory.
func (l *lab) addHost(ctx context.Context, lan *netlab.Bridge, number int, name string, command []string) (*host, error) {
	h, err := newHost(ctx, l.network, lan, number)
	if err != nil {
		return nil, err
	}
	h.name = name
	h.command = command
	h.unprivileged = l.Unprivileged
	h.output = newThrottle(name, l.emit)
	h.dir = l.Dir
	h.env = environmentIn(l.Env, h.dir)
	if number <= l.Hosts {
		h.dir = filepath.Join(l.Dir, name)
		h.env = append(environmentIn(l.Env, h.dir), hostVariable+"="+strconv.Itoa(number))
	}
	return h, nil
}

// test runs the programs, the workload, the faults and the check.
func (l *lab) test(interrupted context.Context) *outcome {
	ctx, abort := context.WithCancel(interrupted)
	defer abort()
	l.abort = abort
	kinds := FormatKinds(l.effectivePlan().kinds())
	l.began = time.Now()
	l.emit(Event{Type: Note, Text: fmt.Sprintf("%s, %s of faults: %s", l.Origin(), shortDuration(l.Duration), kinds)})
	for _, note := range l.Notes {
		l.emit(Event{Type: Note, Text: note})
	}
	err := l.runPhases(ctx)
	aborted := l.programFailure.Load() != nil || l.workloadFailure.Load() != nil
	running := slices.Clone(l.hosts)
	if l.workload != nil {
		running = append(running, l.workload)
	}
	l.stopPrograms(running)

	result := &l.result
	result.Record = l.timetable.record(l.Hosts)
	isReplay := l.effectivePlan().IgnoreInject
	result.Record.IgnoreInject = l.injected > 0 || isReplay
	exits := []report.Check{exitCheck("programs", "none ended with an error", l.programFailure.Load())}
	if l.workload != nil && l.workload.current != nil {
		exits = append(exits, exitCheck(workloadName, cmp.Or(l.workloadSuccess, "did not fail, but no fault occurred"), l.workloadFailure.Load()))
	}
	result.Checks = slices.Concat(exits, l.refusals.checks(l.injected, isReplay), result.Checks)
	switch {
	case err == nil || aborted || errors.Is(err, errNotReady):
	case interrupted.Err() != nil:
		result.Incomplete = "interrupted"
	default:
		result.Incomplete = usertext.Line(err.Error())
	}
	return result
}

// runPhases runs the test from the start of the programs to the end of the check.
func (l *lab) runPhases(ctx context.Context) error {
	err := l.startPrograms(l.hosts...)
	if err == nil && l.Ready != "" {
		err = l.awaitReady(ctx)
	}
	if err == nil && l.workload != nil {
		err = l.startPrograms(l.workload)
	}
	if err == nil {
		err = l.injectFaults(ctx)
	}
	if err == nil && l.workload != nil {
		err = l.stopWorkload(ctx)
	}
	if err == nil && l.Check != "" {
		err = l.awaitCheck(ctx)
	}
	return err
}

// exitCheck returns the result of the programs or the workload, which passed if failure is nil.
func exitCheck(name, success string, failure *string) report.Check {
	if failure != nil {
		return report.Check{Name: name, Want: "no error", Got: *failure}
	}
	return report.Check{Name: name, Want: "no error", Got: success, OK: true}
}
