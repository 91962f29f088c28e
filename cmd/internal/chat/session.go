package chat

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/fanout"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Session connects the user's screen to a talk.Chat. All its methods run on one goroutine, the event
// loop, which hands anything that may block to a background job.
type Session struct {
	opt            Options
	talk           *talk.Chat
	seat           *talk.Seat
	node           *zyre.Node
	screen         ui.Screen
	input          *input
	display        ui.Display
	style          *ui.Style
	out            *console.Printer // for --json
	linkWatch      linkWatch
	server         *web.Server // nil while there is no page for guests
	window         *web.Window // nil without --open and a state directory
	controls       *controls
	restart        *restart // not nil once the window has set a passphrase
	files          *transfers
	fanout         *fanout.Fanout                              // serves the members that connect after a script has begun
	levels         atomic.Pointer[map[string]talk.NotifyLevel] // by room; replaced, never changed
	notifier       *Notifier
	usesDesktop    bool      // messages cause desktop notifications
	joinBurstStart time.Time // when peers last began to connect all at once
	isPiped        bool      // input comes from a script, and the exit code reports whether it was sent
	isService      bool      // the session outlasts the end of piped input

	room            string // the current room, or "" if there is none
	announced       map[zyre.ID]*announcedPeer
	downloads       []*download
	saved           map[string]bool // by message ID: /get has downloaded its file
	undelivered     map[string]bool // by message ID: whispers of this run that are still waiting
	named           namedPeople
	openSearch      search
	lastBell        time.Time
	warnedAlone     bool // the user was told that the current room is empty
	explainedMark   bool // the user was told what ui.PassedOnMark means
	hasInput        bool // a line that is not blank was read
	unsentLines     int  // lines that were not sent
	failedTransfers int  // whispers and downloads that failed after they had started

	calls   chan func()   // functions for the event loop to run
	ended   chan struct{} // closed when the event loop has exited
	stop    func()        // makes the event loop exit
	running sync.WaitGroup
	jobs    int  // running background jobs
	busy    bool // the next line has to wait for a job
}

// NewSession returns a session that shows core on the screen of in. Call Run to start it.
func NewSession(core *talk.Chat, in *input, opt Options) *Session {
	screen := in.screen
	c := &Session{
		opt:            opt,
		talk:           core,
		seat:           core.Host(),
		node:           core.Node(),
		screen:         screen,
		input:          in,
		style:          ui.NewStyle(screen.Palette(), core.Host()),
		out:            console.NewPrinter(opt.Stdout, opt.JSON),
		files:          newTransfers(core, opt),
		fanout:         fanout.New(core.Node(), opt.Stderr),
		notifier:       NewNotifier(),
		usesDesktop:    opt.Background,
		isPiped:        ui.IsPiped(screen),
		joinBurstStart: time.Now(),
		announced:      map[zyre.ID]*announcedPeer{},
		saved:          map[string]bool{},
		undelivered:    map[string]bool{},
		named:          namedPeople{offline: map[string]bool{}},
		calls:          make(chan func()),
		ended:          make(chan struct{}),
	}
	if rooms := core.Rooms(); len(rooms) > 0 {
		c.room = rooms[0]
	}
	if c.hasTypist() {
		c.style.Reader = core.Earlier()
	}
	core.SendThrough(roomSender{c.node, c.fanout})
	c.out.TrackKeys(c.node)
	c.display = ui.NewDisplay(screen, c.style, c.out, opt.Stderr)
	if opt.Open && opt.HasNoInput && !opt.JSON {
		c.display = ui.NoticesOnly(c.display)
	}
	c.levels.Store(new(map[string]talk.NotifyLevel))
	return c
}

// hasTypist reports whether a person, and not a program, reads the terminal. Only a person gets the earlier history.
func (c *Session) hasTypist() bool { return !c.isPiped && !c.opt.JSON }

// Run runs the session until the user quits, the input ends or ctx is canceled. It closes the screen and
// stops the talk.Chat; the caller calls ShowRest, and closes the node.
func (c *Session) Run(ctx context.Context) error {
	err := c.begin(ctx)
	if err == nil {
		err = c.loop(ctx)
	} else {
		close(c.ended)
		for _, ev := range c.talk.Events().Take() { // The stored history would bury the error.
			if ev.Kind != talk.Recalled {
				c.handleEvent(&ev)
			}
		}
	}
	// Stopping takes seconds if a peer does not answer. A signal that ends the process meanwhile must find the
	// terminal restored, and Ctrl-C must be a signal again.
	c.closeScreen()
	return errors.Join(err, c.fanout.Stop(), c.stopServices(ctx))
}

// closeScreen restores the terminal. Later events are printed as plain lines.
func (c *Session) closeScreen() {
	if !c.isPiped {
		c.takeEvents()
	}
	if c.restart != nil && !ui.IsWindow(c.screen) {
		return // see input
	}
	c.screen.Close()
	if !c.isPiped && !c.opt.JSON {
		c.display = ui.PlainDisplay(c.opt.Stdout, c.style)
		c.display.SetRoom(c.room)
	}
}

// ShowRest makes shutdown show the messages that arrive until the node is closed, and then close the talk.Chat.
func (c *Session) ShowRest(shutdown *lifecycle.Shutdown, delivery *lifecycle.Delivery) {
	shutdown.Receive(func() error {
		for {
			select {
			case <-c.talk.Events().Ready():
				c.takeEvents()
			case <-hooks.Of(c.node).Ended.Done():
				return nil
			}
		}
	})
	shutdown.OnFlush(func() error {
		_ = c.talk.NodeClosed(delivery.NodeErr)   // The delivery has reported it.
		err := c.talk.Close(context.Background()) // It only saves, because the node is closed.
		c.takeEvents()
		return errors.Join(err, c.out.Flush())
	})
}

// begin starts the parts that can fail before it takes over the screen, so that errors stay readable.
func (c *Session) begin(ctx context.Context) error {
	if c.opt.Content.Inbox != "" {
		if err := c.files.attach(); err != nil {
			return err
		}
	}
	levelsErr := c.loadLevels()
	if c.opt.Open || c.hasTypist() {
		c.talk.Earlier().Histories() // their retention applies even if nobody looks at them
	}
	if err := c.startWindow(ctx); err != nil {
		return err
	}
	if levelsErr != nil {
		c.notify("All rooms now notify you of mentions: " + levelsErr.Error() + ".")
	}
	if b := c.files.inbox; b != nil && b.received.damage != nil {
		c.notify(b.received.damage.Error() + ", so some files may be downloaded again.")
	}
	if err := c.startPage(ctx); err != nil {
		return err
	}
	if c.out.JSON {
		c.out.Ready(c.node)
		_ = c.out.Flush() // a failure cancels ctx
	}
	c.setRoom(c.room)
	c.welcome()
	if c.server != nil {
		c.showLink()
	}
	c.watchLink()
	if c.opt.Open {
		c.openWindow()
	}
	if c.out.JSON { // an export is complete, whereas a person pages or searches
		for _, room := range c.talk.Rooms() {
			c.onRecalled(room, c.talk.Archived(room))
		}
	}
	for _, room := range c.talk.Rooms() {
		c.display.Earlier(room)
	}
	isPresent := func(m talk.Message) bool { return m.Earlier == "" }
	if unread := slices.DeleteFunc(c.style.Reader.UnreadMessages(talk.Whispers), isPresent); len(unread) > 0 {
		c.note("Unread whispers from before the encryption changed:")
		c.display.Found(unread)
	}
	c.takeEvents()
	c.usesDesktop = c.opt.Open || !c.isPiped // only now, because the user is about to see the stored history
	c.screen.Start(c.talk, c.style, c.complete)
	return nil
}

func (c *Session) welcome() {
	self := c.seat.Self()
	rooms := cmp.Or(console.GroupList(c.talk.Rooms()), "no room")
	c.note("You are %s, in %s. /help lists the commands.", c.style.Name(console.NameWithID(self.Name, self.Node)), rooms)
	switch {
	case c.talk.History() == talk.Private:
		c.note("No history (--no-history): you store no messages, and others do not store yours.")
	case c.talk.History() == talk.Shared:
		c.note("People who join later can read the history of a room: %d days, up to %d messages per person.", talk.Days, talk.PerPerson)
		if keep := c.talk.Keep(); keep != talk.DefaultKeep {
			c.note("How long this chat keeps messages: %s (--keep).", talk.KeepText(keep))
		}
	case c.server != nil:
		c.note("This chat stores nothing: use --state DIR to keep history.")
	}
	if c.opt.Warning != "" {
		c.note("%s", c.opt.Warning)
	}
	for _, text := range c.opt.Notices {
		c.notify(text)
	}
	c.warnOfOtherPassphrase()
}

// loop is the event loop. It runs until the user quits, the input ends or ctx is canceled.
func (c *Session) loop(signaled context.Context) error {
	ctx, cancel := context.WithCancel(signaled)
	defer c.running.Wait()
	defer close(c.ended)
	defer cancel()
	c.stop = cancel
	c.running.Go(func() { c.runNotifier(ctx) })
	c.running.Go(func() { web.WatchMoves(ctx, c.talk, c.window, !c.usesDesktop, func() { c.post(c.hintAtMove) }) })
	c.isService = c.opt.Open || c.server != nil
	input := c.input.lines()
	var lines <-chan ui.Input // nil until the room has had time to fill
	room := c.room
	c.running.Go(func() {
		if c.awaitListeners(ctx, room) == nil {
			c.post(func() { lines = input })
		}
	})
	for ctx.Err() == nil {
		in, ok := c.step(ctx, lines)
		switch {
		case !ok:
		case in.Err != nil && c.isService && c.isPiped:
			// A service has no input, and runs until it gets a signal.
			if !errors.Is(in.Err, io.EOF) {
				c.note("Stopped reading input: %s", console.Escape(in.Err.Error()))
			}
		case errors.Is(in.Err, io.EOF):
			return errors.Join(c.finish(ctx), c.inputEnded(), c.checkExport())
		case in.Err != nil:
			return in.Err
		case !c.runLine(ctx, in):
			return c.finish(ctx)
		}
	}
	if !clock.IsClosed(c.talk.Cloned()) { // any delay would let a clone receive more of the other's whispers
		c.awaitLastWhispers(ctx)
		c.warnOfOnlyCopies()
	}
	if signaled.Err() != nil {
		return c.interrupted(input)
	}
	return nil
}

// step waits for one event. It returns a line of input to the caller, and handles anything else.
func (c *Session) step(ctx context.Context, lines <-chan ui.Input) (in ui.Input, ok bool) {
	if c.busy {
		lines = nil
	}
	select {
	case <-ctx.Done():
	case <-c.talk.Cloned():
		c.stop()
	case <-c.talk.Events().Ready():
		c.takeEvents()
	case ev := <-c.files.events:
		c.takeEvents() // so that the offer of a file comes before its arrival
		c.onTransfer(&ev)
	case a := <-c.files.arrivals:
		c.takeEvents()
		c.onArrival(a)
	case call := <-c.calls:
		c.takeEvents() // so that what a job has caused comes before its result
		call()
	case in = <-lines:
		return in, true
	}
	return ui.Input{}, false
}

// post runs f on the event loop, unless that has exited.
func (c *Session) post(f func()) {
	select {
	case c.calls <- f:
	case <-c.ended:
	}
}

// after runs f on the event loop after d.
func (c *Session) after(d time.Duration, f func()) { time.AfterFunc(d, func() { c.post(f) }) }

// inBackground runs job on another goroutine, and then calls done with its error on the event loop.
func (c *Session) inBackground(job func() error, done func(error)) {
	c.jobs++
	c.running.Go(func() {
		err := job()
		c.post(func() {
			c.jobs--
			done(err)
		})
	})
}

// beforeNextLine is like inBackground, but pauses input until the job is done, which keeps messages in
// order.
func (c *Session) beforeNextLine(job func() error, done func(error)) {
	c.busy = true
	c.inBackground(job, func(err error) {
		c.busy = false
		done(err)
	})
}

// stopServices stops everything except the node and the receiving of messages.
func (c *Session) stopServices(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lifecycle.CloseTimeout)
	defer cancel()
	if c.window != nil {
		err = c.window.Close(ctx)
	}
	if c.server != nil {
		err = errors.Join(err, c.server.Close(ctx))
	}
	return errors.Join(err, c.files.close(ctx), c.talk.Stop(ctx))
}

// note shows a notice. The caller must escape the arguments.
func (c *Session) note(format string, args ...any) { c.display.Note(fmt.Sprintf(format, args...)) }

// notSent tells the user that a line was not sent, and counts it.
func (c *Session) notSent(format string, args ...any) {
	c.unsentLines++
	c.note(format, args...)
}

// refuse is like notSent for an error.
func (c *Session) refuse(err error) { c.notSent("Not sent: %s", console.Escape(err.Error())) }
