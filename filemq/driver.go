package filemq

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/defaultlog"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/content/packing"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/link/linkdriver"
	"github.com/zyremesh/go-zyre/link"
)

// stateMachine is the engine of a server or a client.
type stateMachine interface {
	Step(now mono.Time, in engine.Input, fx *engine.Effects)
	Next() mono.Time
}

type configHooks = hooks.Slot[hooks.FileConfig]

// driver is the state that Server and Client share for driving an engine: a mutex, a timer, and work
// that is deferred until the mutex is released.
type driver struct {
	engine        stateMachine
	perform       func()      // performs fx except events and notes; the caller must hold mu
	isBusy        func() bool // sets Tick.Busy; may be nil; the caller must hold mu
	describeEvent func(*Event, engine.Link)
	notify        func(Event)
	callbacks     goroutine.Callbacks // tracks the calls of notify
	isNotifySafe  bool                // callbacks is not needed
	log           *slog.Logger
	codec         packing.Codec
	clock         clock.Clock
	ctx           context.Context // ends with Close
	cancel        context.CancelFunc

	// done is closed when shutdown is complete. work counts goroutines, open connections and pending
	// alarms.
	done chan struct{}
	work sync.WaitGroup

	// mu guards the fields below. It is held while the engine runs and its effects are queued, and never
	// across a blocking call.
	mu        sync.Mutex
	stopped   bool
	fx        engine.Effects // empty between calls
	alarm     *clock.Alarm
	frame     []byte // scratch
	flush     []*link.Conn
	events    []Event
	notes     []engine.Note
	notifying bool                     // a goroutine is doing the deferred work
	room      *sync.Cond               // uses mu; signals that events were passed to Notify
	logLimit  loglimit.Limiter[string] // keyed by the text of a note
}

func (c *driver) init(e stateMachine, notify func(Event), log *slog.Logger, opt *hooks.FileConfig) {
	c.isNotifySafe = opt.IsNotifySafe
	c.engine = e
	c.notify = notify
	c.log = log
	c.log = defaultlog.Or(c.log)
	c.clock = clock.Start()
	c.done = make(chan struct{})
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.room = sync.NewCond(&c.mu)
	c.logLimit.Window = logInterval
	c.alarm = clock.NewAlarm(c.onAlarm, &c.work)
}

// step gives the engine an input and performs the effects. The caller must hold mu.
func (c *driver) step(in engine.Input) {
	c.engine.Step(c.clock.Now(), in, &c.fx)
	c.performEffects()
}

// performEffects performs the effects of the engine. The caller must hold mu.
func (c *driver) performEffects() {
	c.perform()
	for i := range c.fx.Events {
		c.event(&c.fx.Events[i])
	}
	c.notes = append(c.notes, c.fx.Notes...)
	c.fx.Reset()
	c.alarm.Set(c.clock.Now(), c.engine.Next())
}

// event queues an event for Notify, coalescing consecutive Progress events of one file. The caller must
// hold mu.
func (c *driver) event(ev *engine.Event) {
	if c.notify == nil {
		return
	}
	out := Event{
		Kind: ev.Kind, Client: ev.Client, Path: ev.Path, Entry: ev.Entry, Offset: ev.Offset, Files: ev.Files,
		Err: ev.Err, Behind: ev.Behind,
	}
	if ev.Err != nil {
		out.Reason = ev.Err.Error()
	}
	c.describeEvent(&out, ev.Link)
	if n := len(c.events); n > 0 && ev.Kind == Progress {
		if last := &c.events[n-1]; last.Kind == Progress && last.Path == out.Path && last.Remote == out.Remote {
			*last = out
			return
		}
	}
	c.events = append(c.events, out)
}

// onAlarm is called at the engine's deadline.
func (c *driver) onAlarm() {
	c.mu.Lock()
	defer c.unlock()
	if c.stopped {
		return
	}
	now := c.clock.Now()
	if now >= c.engine.Next() {
		c.step(&engine.Tick{Busy: c.isBusy != nil && c.isBusy()})
	}
	c.alarm.Set(now, c.engine.Next())
}

// unlock unlocks mu and does the deferred work: it flushes connections, calls Notify and
// logs. Only one goroutine does so at a time, which keeps events in order; others leave
// their work to it.
func (c *driver) unlock() { c.unlockFrom(nil) }

// A notifier is a goroutine that calls Notify again and again. It enters driver.callbacks only once,
// because that costs more than sending a small file.
type notifier struct {
	leave func() // nil before the first call
}

// end must be called by the goroutine before it exits.
func (n *notifier) end() {
	if n.leave != nil {
		n.leave()
	}
}

// unlockFrom is like unlock. caller is the calling goroutine, or nil.
func (c *driver) unlockFrom(caller *notifier) {
	if c.notifying {
		c.mu.Unlock()
		return
	}
	c.notifying = true
	for len(c.flush)+len(c.events)+len(c.notes) > 0 {
		flush, events, notes := c.flush, c.events, c.notes
		c.flush = nil
		c.events = nil
		c.notes = nil
		c.room.Broadcast()
		c.mu.Unlock()
		for _, conn := range flush {
			conn.Flush()
		}
		c.notifyAll(caller, events)
		for i := range notes {
			c.note(&notes[i])
		}
		c.mu.Lock()
	}
	c.notifying = false
	c.room.Broadcast()
	c.mu.Unlock()
}

// notifyAll calls Notify for each event.
func (c *driver) notifyAll(caller *notifier, events []Event) {
	if len(events) == 0 {
		return
	}
	if caller == nil {
		caller = &notifier{}
		defer caller.end()
	}
	if caller.leave == nil && !c.isNotifySafe {
		caller.leave = c.callbacks.Enter()
	}
	for i := range events {
		c.notify(events[i])
	}
}

// unlockAndWait is like unlock, for a goroutine that can cause any number of events. It
// waits while too many of them are queued.
func (c *driver) unlockAndWait() {
	c.unlock()
	c.mu.Lock()
	c.awaitRoom()
	c.mu.Unlock()
}

// awaitRoom waits while too many events are queued. The caller must hold mu.
func (c *driver) awaitRoom() {
	for c.notifying && len(c.events) > maxEvents && !c.stopped {
		c.room.Wait()
	}
}

// logInterval is the minimum interval between log lines with the same text.
const logInterval = 10 * time.Second

// note logs a note, with rate limiting. It is never called concurrently.
func (c *driver) note(n *engine.Note) {
	if _, ok := c.logLimit.Allow(n.Text, time.Now()); !ok {
		return
	}
	level := slog.LevelInfo
	if n.IsWarning {
		level = slog.LevelWarn
	}
	c.log.LogAttrs(context.Background(), level, n.Text, slog.String("info", n.Info))
}

// queue queues a message on a connection. The caller must hold mu.
func (c *driver) queue(conn *link.Conn, frame []byte) {
	conn.Queue(frame, nil)
	if slices.Contains(c.flush, conn) {
		return
	}
	c.flush = append(c.flush, conn)
}

// await waits for shutdown to complete. If ctx ends first, it calls hurry, keeps waiting, and returns
// ctx.Err(). When called from Notify, it does not wait.
func (c *driver) await(ctx context.Context, hurry func()) error {
	if c.callbacks.Inside() {
		return nil
	}
	return linkdriver.Await(ctx, c.done, hurry)
}

const (
	// flushTimeout is the idle timeout for flushing to a client when the server closes.
	flushTimeout = 3 * time.Second
	// goodbyeTimeout is how long a closing client waits for the server to close its side. The OS still
	// sends any remaining bytes after that.
	goodbyeTimeout = time.Second
)
