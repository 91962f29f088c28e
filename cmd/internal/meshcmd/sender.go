package meshcmd

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/fanout"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// A sender sends the message of "whisper" or "shout", and prints its recipients.
type sender struct {
	wait     *lookup.Wait
	out      *console.Printer
	stderr   io.Writer
	delivery *lifecycle.Delivery
	printing sync.Mutex // late recipients are served concurrently
}

// jsonSent is the --json output for each recipient.
type jsonSent struct {
	Type  string `json:"type"`
	Peer  string `json:"peer"`
	Name  string `json:"name"`
	Group string `json:"group,omitempty"`
	console.Identity
}

func (s *sender) whisper(ctx context.Context, who string, text []byte) error {
	node := s.wait.Node
	peers, err := lookup.AwaitReaders(ctx, s.wait, s.out, who)
	if err != nil {
		return err
	}
	all := fanout.New(node, s.stderr)
	all.Expect(s.wait, func() string { return lookup.UnreachableNodesOf(node, who) })
	err = all.Whisper(ctx, who, peers, len(text), func(ctx context.Context, peer zyre.Peer) error {
		return s.report([]zyre.Peer{peer}, "", func() error {
			return s.delivery.SendTo(peer, func() error { return lookup.WhisperTo(ctx, node, peer, text) })
		})
	})
	return finish(ctx, all, err)
}

func (s *sender) shout(ctx context.Context, name string, text []byte) error {
	node := s.wait.Node
	group, err := lookup.AwaitMembers(ctx, s.wait, s.out, name)
	if err != nil {
		return err
	}
	all := fanout.New(node, s.stderr)
	all.Expect(s.wait, func() string { return lookup.UnreachableMembers(node, group) })
	shoutTo := func(group string) error {
		return all.Send(ctx, fanout.Group(node, group), len(text), func(ctx context.Context, to hooks.Selection) error {
			members := lifecycle.SelectedMembers(node, group, to)
			return s.report(members, group, func() error { return s.delivery.Shout(ctx, to, group, text) })
		})
	}
	err = shoutTo(group)
	if err == nil && group != name { // A similar spelling must not divert the message from late members.
		err = shoutTo(name)
	}
	return finish(ctx, all, err)
}

// report calls send, and prints its recipients. With --json, the events that have announced them come first.
// Failed output does not fail the message, because WithNode reports it.
func (s *sender) report(to []zyre.Peer, group string, send func() error) error {
	node := s.wait.Node
	s.printing.Lock()
	_ = lookup.PrintEvents(node, s.out)
	s.printing.Unlock()
	sent := make([]jsonSent, len(to))
	for i, p := range to {
		s.out.Linef("to %s", console.NameWithID(p.Name, p.ID))
		sent[i] = jsonSent{"SENT", p.ID.String(), p.Name, group, console.PeerIdentity(node, p)}
	}
	if err := send(); err != nil {
		return err
	}
	for _, line := range sent {
		s.out.Object(line)
	}
	_ = s.out.Flush()
	return nil
}

// finish waits for the late recipients of a command's only message, unless sending it has failed.
func finish(ctx context.Context, all *fanout.Fanout, sendErr error) error {
	if sendErr != nil {
		return errors.Join(sendErr, all.Stop())
	}
	return all.Finish(lifecycle.OutlivingOutput(ctx))
}
