package chat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/chat/ui"
	"github.com/zyremesh/go-zyre/internal/app/chat/web"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/zyre"
)

// A Session connects the user's screen to a talk.Chat. All its methods run on one goroutine, the event
// loop, which hands anything that may block to a background job.
type Session struct {
	opt     Options
	talk    *talk.Chat
	seat    *talk.Seat
	node    *zyre.Node
	screen  ui.Screen
	display ui.Display
	style   *ui.Style
	out     *console.Printer // for --json
	server  *web.Server      // nil without --web
	files   *transfers
	crowded time.Time // when all peers have begun to enter
	isPiped bool      // it reads plain lines, and its exit code tells whether they were sent

	room      string // what plain lines go to; "" for none
	present   map[zyre.ID]*announcedPeer
	downloads []*download
	saved     map[string]bool // by message ID: /get has taken its file
	underWay  map[string]bool // by message ID: the unsettled whispers of this run
	lastBell  time.Time
	toldAlone bool // the user knows that nobody reads the current room now
	toldMark  bool // the user knows the mark of history that was passed on
	unsent    int  // lines that were not sent
	lost      int  // whispers and files that were under way and have not arrived

	calls   chan func()   // from other goroutines, for that of the chat
	ended   chan struct{} // closed when calls are no longer taken
	running sync.WaitGroup
	jobs    int  // that have not finished
	busy    bool // the next line has to wait for a job
}

// NewSession returns a session that shows core on screen. Call Run to start it.
func NewSession(core *talk.Chat, screen ui.Screen, opt Options) *Session {
	c := &Session{
		opt:      opt,
		talk:     core,
		seat:     core.Host(),
		node:     core.Node(),
		screen:   screen,
		style:    ui.NewStyle(screen.Palette(), core.Host()),
		out:      console.NewPrinter(opt.Stdout, opt.JSON),
		files:    newTransfers(core, opt),
		isPiped:  ui.IsPiped(screen),
		room:     core.Rooms()[0],
		crowded:  time.Now(),
		present:  map[zyre.ID]*announcedPeer{},
		saved:    map[string]bool{},
		underWay: map[string]bool{},
		calls:    make(chan func()),
		ended:    make(chan struct{}),
	}
	c.out.TrackKeys(c.node)
	c.display = ui.NewDisplay(screen, c.style, c.out, opt.Stderr)
	return c
}

// Run runs the session until the user quits, the input ends or ctx is canceled. It closes the talk.Chat;
// the caller closes the node and the screen.
func (c *Session) Run(ctx context.Context) error {
	if err := c.begin(ctx); err != nil {
		return errors.Join(err, c.close(ctx))
	}
	err := errors.Join(c.loop(ctx), c.close(ctx))
	c.takeEvents() // senders were told that the last messages were delivered, so show them
	return err
}

// Flush writes buffered JSON output, and returns the error of any write that has failed.
func (c *Session) Flush() error { return c.out.Flush() }

// begin starts what can fail, and then shows the chat.
func (c *Session) begin(ctx context.Context) error {
	if c.opt.Content.Inbox != "" {
		if err := c.files.attach(); err != nil {
			return err
		}
	}
	if err := c.startPage(ctx); err != nil {
		return err
	}
	if c.out.JSON {
		c.out.Ready(c.node)
		_ = c.out.Flush() // a closed pipe ends the process by signal
	}
	c.setRoom(c.room)
	c.welcome()
	if c.server != nil {
		c.showLink()
	}
	c.takeEvents()
	c.screen.Start(c.talk, c.style, c.complete)
	return nil
}

func (c *Session) welcome() {
	self := c.seat.Self()
	c.note("You are %s, in %s. /help lists the commands.", c.style.Name(console.NameWithID(self.Name, self.Node)), console.GroupList(c.talk.Rooms()))
	switch {
	case c.talk.History() == talk.Private:
		c.note("No history (--no-history): you keep none, and others do not keep your messages.")
	case c.talk.History() == talk.Shared:
		c.note("Rooms have history, also for latecomers: %d days, %d messages a person.", talk.Days, talk.PerPerson)
	case c.server != nil:
		c.note("This chat stores nothing: --state FOLDER gives it history.")
	}
	if c.opt.Warning != "" {
		c.note("%s", c.opt.Warning)
	}
}

// loop runs the chat until the user or ctx ends it.
func (c *Session) loop(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer c.running.Wait()
	defer close(c.ended)
	defer cancel()

	lines := make(chan ui.Input)
	room := c.room
	c.running.Go(func() {
		if c.awaitListeners(ctx, room) == nil {
			// Nothing interrupts a read of standard input: the reader ends with the next line, or with
			// the process.
			go readLines(ctx, c.screen, lines)
		}
	})
	for ctx.Err() == nil {
		in, ok := c.step(ctx, lines)
		switch {
		case !ok:
		case in.Err != nil && c.server != nil && c.isPiped:
			// A service has no input, and runs until it gets a signal.
			if !errors.Is(in.Err, io.EOF) {
				c.note("No more lines are read: %s", console.Escape(in.Err.Error()))
			}
		case errors.Is(in.Err, io.EOF):
			return errors.Join(c.finish(ctx), c.inputEnded())
		case in.Err != nil:
			return in.Err
		case !c.runLine(ctx, in):
			return c.finish(ctx)
		}
	}
	c.awaitLastWhispers(ctx)
	return nil
}

// step waits for one thing to happen, and handles it unless it is a line of the user.
func (c *Session) step(ctx context.Context, lines <-chan ui.Input) (in ui.Input, ok bool) {
	if c.busy {
		lines = nil
	}
	select {
	case <-ctx.Done():
	case <-c.talk.Events().Ready():
		c.takeEvents()
	case ev := <-c.files.events:
		c.takeEvents() // so that the offer of a file comes before its arrival
		c.seeFile(&ev)
	case call := <-c.calls:
		c.takeEvents() // so that what a job has caused comes before its result
		call()
	case in = <-lines:
		return in, true
	}
	return ui.Input{}, false
}

// post lets the goroutine of the chat call f, unless the chat ends.
func (c *Session) post(f func()) {
	select {
	case c.calls <- f:
	case <-c.ended:
	}
}

// after lets the goroutine of the chat call f after d.
func (c *Session) after(d time.Duration, f func()) { time.AfterFunc(d, func() { c.post(f) }) }

// inBackground runs a job on another goroutine, and then passes its error to done on that of the chat.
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

// inTurn is like inBackground, but the user's next line waits for the job.
func (c *Session) inTurn(job func() error, done func(error)) {
	c.busy = true
	c.inBackground(job, func(err error) {
		c.busy = false
		done(err)
	})
}

// awaitListeners waits for the newest roster. A script also waits for the first member of a room, and
// then for others that may come and for their history. People see for themselves who is there.
func (c *Session) awaitListeners(ctx context.Context, room string) error {
	c.opt.AwaitRoster(ctx, c.node)
	if !c.isPiped {
		return ctx.Err()
	}
	isHere := func() bool { return len(c.node.PeersByGroup(room)) > 0 }
	if err := lookup.AwaitFirst(ctx, c.node, c.opt.Wait, isHere); err != nil || !isHere() {
		return errors.Join(err, ctx.Err())
	}
	lookup.AwaitOthers(ctx, c.node, c.opt.Wait)
	err := lifecycle.Pause(ctx, min(c.opt.Wait, lookup.QuietTime))
	for limit := time.Now().Add(c.opt.Wait); err == nil && c.talk.IsFetchingHistory() && time.Now().Before(limit); {
		err = lifecycle.Pause(ctx, lookInterval)
	}
	return err
}

// readLines passes the user's lines to the chat, and then the error that ended them.
func readLines(ctx context.Context, scr ui.Screen, lines chan<- ui.Input) {
	for {
		in := scr.ReadLine()
		select {
		case lines <- in:
		case <-ctx.Done():
			return
		}
		if in.Err != nil {
			return
		}
	}
}

// close ends all parts of the chat but its node.
func (c *Session) close(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lifecycle.CloseTimeout)
	defer cancel()
	if c.server != nil {
		err = c.server.Close(ctx)
	}
	return errors.Join(err, c.files.close(ctx), c.talk.Close(ctx))
}

// note shows a notice of the program. The caller escapes the arguments.
func (c *Session) note(format string, args ...any) { c.display.Note(fmt.Sprintf(format, args...)) }

// notSent tells the user that a line was not sent, and counts it.
func (c *Session) notSent(format string, args ...any) {
	c.unsent++
	c.note(format, args...)
}

// refuse is like notSent for an error.
func (c *Session) refuse(err error) { c.notSent("Not sent: %s", console.Escape(err.Error())) }
