package chatcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/app/chat/web"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/zyre"
)

// whispers is the room in which package talk has the whispers.
const whispers = ""

// A chat connects the user's screen with package talk. One goroutine calls its methods, and passes
// whatever may block to a job.
type chat struct {
	*settings
	talk     *talk.Chat
	seat     *talk.Seat
	node     *zyre.Node
	screen   screen
	display  display
	style    *style
	out      *console.Printer // for --json
	page     *web.Server      // nil without --web
	files    *chatFiles
	crowded  time.Time // when all peers have begun to enter
	isScript bool      // it reads plain lines, and its exit code tells whether they were sent

	room      string // what plain lines go to; "" for none
	present   map[zyre.ID]*chatPeer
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

func newChat(cmd *cobra.Command, s *settings, core *talk.Chat, scr screen) *chat {
	c := &chat{
		settings: s, talk: core, seat: core.Host(), node: core.Node(), screen: scr,
		style: newStyle(scr.palette(), core.Host()), out: console.NewPrinter(cmd.OutOrStdout(), s.mesh.JSON),
		files: newChatFiles(core, s.content), room: core.Rooms()[0], crowded: time.Now(),
		present: map[zyre.ID]*chatPeer{}, saved: map[string]bool{}, underWay: map[string]bool{},
		calls: make(chan func()), ended: make(chan struct{}),
	}
	_, c.isScript = scr.(*plainScreen)
	c.out.TrackKeys(c.node)
	switch scr := scr.(type) {
	case *window:
		scr.seat = c.seat
		c.display = scr
	case lineScreen:
		c.display = newTranscript(scr, c.style, c.isScript)
	}
	if s.mesh.JSON {
		c.display = newJSONLines(c.out, cmd.ErrOrStderr(), c.style)
	}
	return c
}

func (c *chat) hasWindow() bool {
	_, ok := c.screen.(*window)
	return ok
}

// begin starts what can fail, and then shows the chat.
func (c *chat) begin(ctx context.Context) error {
	if c.content.Inbox != "" {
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
	if c.page != nil {
		c.showLink()
	}
	c.takeEvents()
	c.screen.start(c.talk, c.style, c.complete)
	return nil
}

func (c *chat) welcome() {
	self := c.seat.Self()
	c.note("You are %s, in %s. /help lists the commands.", c.style.Name(console.NameWithID(self.Name, self.Node)), console.GroupList(c.talk.Rooms()))
	switch {
	case c.talk.History() == talk.Private:
		c.note("No history (--no-history): you keep none, and others do not keep your messages.")
	case c.talk.History() == talk.Shared:
		c.note("Rooms have history, also for latecomers: %d days, %d messages a person.", talk.Days, talk.PerPerson)
	case c.page != nil:
		c.note("This chat stores nothing: --state FOLDER gives it history.")
	}
	if c.mesh.IsOpen() {
		c.note("%s", cli.OpenMesh)
	}
}

// run runs the chat until the user or ctx ends it.
func (c *chat) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer c.running.Wait()
	defer close(c.ended)
	defer cancel()

	lines := make(chan input)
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
		case in.err != nil && c.page != nil && c.isScript:
			// A service has no input, and runs until it gets a signal.
			if !errors.Is(in.err, io.EOF) {
				c.note("No more lines are read: %s", console.Escape(in.err.Error()))
			}
		case errors.Is(in.err, io.EOF):
			return errors.Join(c.finish(ctx), c.inputEnded())
		case in.err != nil:
			return in.err
		case !c.runLine(ctx, in):
			return c.finish(ctx)
		}
	}
	c.awaitLastWhispers(ctx)
	return nil
}

// step waits for one thing to happen, and handles it unless it is a line of the user.
func (c *chat) step(ctx context.Context, lines <-chan input) (in input, ok bool) {
	if c.busy {
		lines = nil
	}
	select {
	case <-ctx.Done():
	case <-c.talk.Events().Ready():
		c.takeEvents()
	case ev := <-c.files.events.Events:
		c.takeEvents() // so that the offer of a file comes before its arrival
		c.seeFile(&ev)
	case call := <-c.calls:
		c.takeEvents() // so that what a job has caused comes before its result
		call()
	case in = <-lines:
		return in, true
	}
	return input{}, false
}

// post lets the goroutine of the chat call f, unless the chat ends.
func (c *chat) post(f func()) {
	select {
	case c.calls <- f:
	case <-c.ended:
	}
}

// after lets the goroutine of the chat call f after d.
func (c *chat) after(d time.Duration, f func()) { time.AfterFunc(d, func() { c.post(f) }) }

// inBackground runs a job on another goroutine, and then passes its error to done on that of the chat.
func (c *chat) inBackground(job func() error, done func(error)) {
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
func (c *chat) inTurn(job func() error, done func(error)) {
	c.busy = true
	c.inBackground(job, func(err error) {
		c.busy = false
		done(err)
	})
}

// awaitListeners waits for the newest roster. A script also waits for the first member of a room, and
// then for others that may come and for their history. People see for themselves who is there.
func (c *chat) awaitListeners(ctx context.Context, room string) error {
	cli.AwaitNewestRoster(ctx, c.node)
	if !c.isScript {
		return ctx.Err()
	}
	isHere := func() bool { return len(c.node.PeersByGroup(room)) > 0 }
	if err := lookup.AwaitFirst(ctx, c.node, c.wait, isHere); err != nil || !isHere() {
		return errors.Join(err, ctx.Err())
	}
	lookup.AwaitOthers(ctx, c.node, c.wait)
	err := lifecycle.Pause(ctx, min(c.wait, lookup.QuietTime))
	for limit := time.Now().Add(c.wait); err == nil && c.talk.IsFetchingHistory() && time.Now().Before(limit); {
		err = lifecycle.Pause(ctx, lookInterval)
	}
	return err
}

// readLines passes the user's lines to the chat, and then the error that ended them.
func readLines(ctx context.Context, scr screen, lines chan<- input) {
	for {
		in := scr.readLine()
		select {
		case lines <- in:
		case <-ctx.Done():
			return
		}
		if in.err != nil {
			return
		}
	}
}

// close ends all parts of the chat but its node.
func (c *chat) close(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lifecycle.CloseTimeout)
	defer cancel()
	if c.page != nil {
		err = c.page.Close(ctx)
	}
	return errors.Join(err, c.files.close(ctx), c.talk.Close(ctx))
}

// note shows a notice of the program. The caller escapes the arguments.
func (c *chat) note(format string, args ...any) { c.display.note(fmt.Sprintf(format, args...)) }

// notSent tells the user that a line was not sent, and counts it.
func (c *chat) notSent(format string, args ...any) {
	c.unsent++
	c.note(format, args...)
}

// refuse is like notSent for an error.
func (c *chat) refuse(err error) { c.notSent("Not sent: %s", console.Escape(err.Error())) }
