package chat

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"math"
	"time"
	"weak"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
	"github.com/zyremesh/go-zyre/zyre"
)

// Forever is the value of Options.Keep that never expires a message.
const Forever time.Duration = math.MaxInt64

// ErrUnavailable means that nobody who is online has an attachment. Fetch it again when its sender reconnects.
var ErrUnavailable = errors.New("chat: nobody who is online has the file")

var errClosed = errtext.New("chat: the chat has been shut down", zyre.ErrClosed)

// Options configure what a chat stores.
type Options struct {
	// Dir is the directory for the identity, history and attachments. Start creates it if necessary, and only
	// one chat can use it at a time. Each cluster, passphrase, roster and keyring gets its own subdirectory, so that
	// history never leaks from one mesh to another. A keyring keeps its subdirectory when it is moved or edited. If
	// that cannot be told from another keyring, Start returns an error that says how to decide. Start cannot see
	// whom Security.Authorize admits, so use another Dir for each mesh that differs only in that.
	//
	// A chat with a Dir automatically downloads the files of up to 8 MiB in its rooms, and up to 1 GiB per author.
	//
	// If Dir is empty, nothing is stored: the chat has a new ID, and keeps messages in memory and attachments
	// in a temporary directory until it is shut down.
	Dir string
	// Keep is how long messages are stored. It is saved in Dir, and zero leaves the stored setting, which is
	// 30 days at first. A shorter time deletes older messages immediately, and logs a warning with their number.
	// With more than 30 days, the chat also downloads the attachments of its rooms, up to 64 MiB each and 1 GiB per
	// author: see [File].
	Keep time.Duration
}

// A Chat is one user's chat, on its own node.
type Chat struct {
	core          *talk.Chat
	seat          *talk.Seat
	events        *eventLog
	logger        *slog.Logger // Config.Logger
	conversations conversationCache

	stopRelay context.CancelFunc
	relayed   chan struct{} // closed when relay has returned

	closing  virtual.Mutex // held by close
	closeErr error
}

// Start starts a node and a chat on it. It works with every kind of cfg.Security; for a roster, use
// roster.Security. It returns an error if opt.Dir cannot be used. Canceling ctx later does not stop the chat.
//
// Start overrides cfg.Discard: the chat consumes the node's events itself, so the program need not read
// any. The chat is in cfg.Groups and in the rooms that it has joined in earlier runs. If they are not set,
// cfg.Name, cfg.ID and cfg.Security.Cert are those of the last run.
func Start(ctx context.Context, cfg zyre.Config, opt Options) (*Chat, error) {
	network, _ := virtual.Choose(ctx, cfg.Network) // zyre.Start returns the same error
	options := talk.Options{
		Dir:        opt.Dir,
		AlwaysSign: true,
		Embedded:   true,
		Keep:       opt.Keep,
		Now:        func() time.Time { return virtual.Now(network) },
		Files:      talk.Limits{Reserve: disk.AutoReserve},
	}
	cfg.Discard = false
	core, err := talk.Start(ctx, cfg, options)
	if err != nil {
		return nil, fmt.Errorf("chat: %w", err)
	}
	c := &Chat{core: core, seat: core.Host(), events: new(eventLog), logger: cfg.Logger, relayed: make(chan struct{})}
	c.conversations.byID = map[string]weak.Pointer[Conversation]{}
	var relaying context.Context
	relaying, c.stopRelay = context.WithCancel(hooks.Of(core.Node()).Ended)
	core.Node().OnShutdown("chat", c.close)
	go c.run(relaying)
	if err := core.Save(); err != nil {
		_ = c.Shutdown(ctx) // it fails to save too
		return nil, fmt.Errorf("chat: cannot write to the directory %s: %w", opt.Dir, err)
	}
	return c, nil
}

// run relays events, and closes the chat if its node closes or a clone takes its identity.
func (c *Chat) run(ctx context.Context) {
	c.relay(ctx)
	close(c.relayed)
	select {
	case <-c.core.Cloned():
		_ = c.Shutdown(context.WithoutCancel(ctx)) // Events and later calls of Shutdown return the error
	default:
		_ = c.close(ctx) // the same
	}
}

// Node returns the chat's node, on which the program can also use topics, streams and other layers. Do not
// receive its events, which belong to the chat, and do not join or leave its groups.
//
// The chat cannot resend the program's own messages. After a call of Node, Shutdown therefore reports every peer
// that has not acknowledged something, as [zyre.Node.Close] does.
func (c *Chat) Node() *zyre.Node {
	c.core.NeedEveryPeer()
	return c.core.Node()
}

// Shutdown stops the chat and its node, and is equivalent to [zyre.Node.Shutdown].
//
// If no member of its room has received a message of this run, Shutdown first waits for one, for
// up to 3 s, or 12 s while a peer is connecting, but at most half the time until the deadline of ctx.
// It then waits while private messages and their files make
// progress to people who are online. With Options.Dir, the next run sends what remains, and a warning about the
// room messages is logged. Without it, they are lost, and the error matches zyre.ErrUnconfirmed. A program
// that only exchanges plain text counts as a member, although the message stays [Message.Unreceived].
//
// Without Options.Dir, Shutdown erases the files that were sent to rooms. If no other chat has one of them, it waits
// up to 3 s for an online chat to begin downloading it, and then while that makes progress. The error matches
// zyre.ErrUnconfirmed if the only copy is lost.
//
// A chat that does not respond delays Shutdown, but is not an error by itself, because it fetches what it has missed
// later. The error matches zyre.ErrUnconfirmed if it cannot: if the peer stores no history, if Delete was called
// without Options.Dir, or after [Chat.Node].
//
// Events yields every message whose sender has received an acknowledgment, before it yields the error.
// Afterwards, methods that return an error return one that matches zyre.ErrClosed.
func (c *Chat) Shutdown(ctx context.Context) error { return c.core.Node().Shutdown(ctx) }

// close stops the chat and its node, and passes on the last messages that the node has acknowledged.
func (c *Chat) close(ctx context.Context) error {
	c.closing.Lock()
	defer c.closing.Unlock()
	if c.core.IsClosed() {
		return c.closeErr
	}
	var undelivered int
	if !clock.IsClosed(c.core.Cloned()) { // any delay would let a clone receive more of the other's private messages
		c.core.AwaitMembers(ctx, memberTimeout(ctx), hooks.Of(c.core.Node()).Evidence)
		if c.core.Dir() == "" {
			c.core.AwaitCopies(ctx, memberTimeout(ctx))
		}
		undelivered = c.core.Drain(ctx)
	}
	c.closeErr = c.core.Close(ctx) // it handles the last exits, which may reveal further losses
	c.closeErr = errors.Join(c.closeErr, c.reportUnreceived())
	if undelivered > 0 && c.core.Dir() == "" {
		text := fmt.Sprintf("undelivered private messages were lost: %d; set Options.Dir to send them in the next run", undelivered)
		c.closeErr = errors.Join(c.closeErr, errtext.New(text, zyre.ErrUnconfirmed))
	}
	if lost := c.core.OnlyCopies(); lost > 0 && c.core.Dir() == "" {
		text := fmt.Sprintf("files that no other chat has downloaded were lost: %d; set Options.Dir to offer them in the next run", lost)
		c.closeErr = errors.Join(c.closeErr, errtext.New(text, zyre.ErrUnconfirmed))
	}
	c.stopRelay()
	<-c.relayed
	c.events.add(c.translate(c.core.Events().Take(), c.online()))
	c.events.end(errors.Join(errClosed, c.closeErr))
	return c.closeErr
}

// memberTimeout returns how long close may wait for a member. It leaves time for that member's acknowledgment.
func memberTimeout(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return min(talk.MemberTimeout, time.Until(deadline)/2)
	}
	return talk.MemberTimeout
}

// reportUnreceived warns of the room messages that nobody has received, or returns an error if no later run has them.
func (c *Chat) reportUnreceived() error {
	const lost = "room messages that no member has received "
	switch count := c.core.Unreceived(); {
	case count == 0:
	case c.core.Dir() == "":
		return errtext.New(fmt.Sprintf(lost+"were lost: %d; set Options.Dir to send them in the next run", count), zyre.ErrUnconfirmed)
	case errors.Is(c.closeErr, talk.ErrLatestNotSaved):
		return errtext.New(fmt.Sprintf(lost+"may be lost: %d", count), zyre.ErrUnconfirmed)
	default:
		c.warnOfUnreceived(count)
	}
	return nil
}

// warnOfUnreceived logs without the node, which has closed its logger.
func (c *Chat) warnOfUnreceived(count int) {
	log, lines := eventqueue.NewLogger(c.logger) // a blocked handler must not block Shutdown
	log.Warn("no member has received some room messages; they are sent when this chat runs again",
		"node", c.core.Node().Name(), "count", count)
	lines.Close(context.Background())
}

// Fetch opens the attachment of a message, after it has verified its checksum. The caller must close it. A file
// that is not stored yet is downloaded from its sender or another recipient, and an interrupted download is
// resumed by the next call.
//
// The error matches ErrUnavailable if nobody who is online has the file, and fs.ErrNotExist if there is no such
// message or it has no attachment.
func (c *Chat) Fetch(ctx context.Context, id string) (io.ReadSeekCloser, error) {
	if err := c.checkRunning(ctx); err != nil {
		return nil, err
	}
	if m, _ := c.seat.Message(id); m.File == (talk.File{}) {
		return nil, errtext.New(fmt.Sprintf("chat: there is no message %q with an attachment", id), fs.ErrNotExist)
	}
	file, err := c.seat.Fetch(ctx, id, nil)
	if err != nil {
		return nil, c.wrap(err)
	}
	return file, nil
}

// Delete deletes one of the user's own messages, here and in all other chats, even those that are offline now.
// It cancels a private message that is still waiting. Programs that only exchange plain text, and anybody who
// has made a copy, keep theirs.
//
// The error matches fs.ErrNotExist if there is no such message or the chat has left its room, and
// fs.ErrPermission if somebody else wrote it.
func (c *Chat) Delete(ctx context.Context, id string) error {
	if err := c.checkRunning(ctx); err != nil {
		return err
	}
	switch m, exists := c.seat.Message(id); {
	case !exists:
		return errtext.New(fmt.Sprintf("chat: there is no message %q: it may have been deleted already, or be in a room that you must join again", id), fs.ErrNotExist)
	case !m.Own:
		return errtext.New("chat: only its author can delete a message", fs.ErrPermission)
	}
	if c.core.Dir() == "" {
		c.core.NeedEveryPeer() // nothing tracks who has a deletion, and no later run sends it
	}
	return c.wrap(c.seat.Delete(ctx, id))
}

func (c *Chat) checkRunning(ctx context.Context) error {
	if err := goroutine.CheckReentry(c.core.Node()); err != nil {
		return err
	}
	if c.core.IsClosed() {
		return errClosed
	}
	return ctx.Err()
}

// wrap makes an error of package talk match the corresponding public one.
func (c *Chat) wrap(err error) error {
	if err == nil {
		return nil
	}
	causes := []error{err}
	switch {
	case c.core.IsClosed():
		causes = append(causes, zyre.ErrClosed)
	case errors.Is(err, talk.ErrUnavailable):
		causes = append(causes, ErrUnavailable)
	case errors.Is(err, talk.ErrTooLong), errors.Is(err, talk.ErrTooLarge):
		causes = append(causes, zyre.ErrTooLarge)
	}
	return errtext.New("chat: "+err.Error(), causes...)
}
