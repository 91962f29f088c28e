package pipe

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/letterscmd"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// postLane keeps letters in order.
	postLane = "post"
	// storedLane keeps their responses in order, while postLane goes on to the next letters.
	storedLane = "stored"
	// inboxService is the service of letters that are addressed to a node.
	inboxService = "inbox"
)

type postParams struct {
	Peer    selector `json:"peer"`
	To      selector `json:"to"` // a synonym of Peer, as in "call"
	Service string   `json:"service"`
	body
	Expires seconds  `json:"expires"`
	Wait    *seconds `json:"wait"`
	Box     string   `json:"box"`
}

// A receipt is the result of "post". It has a body if the receiver has responded.
type receipt struct {
	Key   string        `json:"key"`
	State letters.State `json:"state"`
	body
}

// letter returns the letter, and the name of its receiver if that still has to be resolved.
func (p *postParams) letter() (l letters.Letter, name string, err error) {
	to := string(cmp.Or(p.Peer, p.To))
	switch {
	case p.Peer != "" && p.To != "":
		return l, "", errorf(codeParams, "peer and to are aliases: pass only one")
	case to == "" && p.Service == "":
		return l, "", errorf(codeParams, "peer is missing: pass a peer, a service, or both")
	}
	if name, err = letterscmd.ReceiverAddress(&l, cmp.Or(to, "@"+p.Service)); err != nil {
		return l, "", invalidParams(err)
	}
	if l.Service != "" && p.Service != "" && l.Service != p.Service {
		return l, "", errorf(codeParams, "%.80q and service %.80q name different services: pass only one", to, p.Service)
	}
	l.Service = cmp.Or(l.Service, p.Service, inboxService)
	if err := boxfile.CheckService(l.Service); err != nil {
		return l, "", invalidParams(err)
	}
	l.Body, err = p.bytes()
	return l, name, err
}

// post responds once the letter is on disk, or with "wait" once the receiver has acknowledged it.
func (s *session) post(p postParams) (task, error) {
	if !sqlitefile.Available {
		return task{}, sqlitefile.ErrUnavailable
	}
	l, name, err := p.letter()
	return task{lane: postLane, run: func(ctx context.Context) (any, error) {
		var key string
		stored := make(chan error, 1)
		if err := s.prepareLetter(ctx, &p, &l, name); err != nil {
			stored <- err
		} else {
			// The lane is free once the letter has its place in the box's queue, so the next ones can share its commit.
			queued := make(chan struct{})
			markQueued := sync.OnceFunc(func() { close(queued) })
			go func() {
				defer markQueued()
				var err error
				key, err = s.mail.box.Post(boxfile.WhenQueued(ctx, markQueued), l)
				stored <- err
			}()
			<-queued
		}
		return task{lane: storedLane, run: func(context.Context) (any, error) {
			if err := <-stored; err != nil {
				return nil, err
			}
			s.mail.remember(key, &l)
			return s.resultOfPost(key, p.Wait), nil
		}}, nil
	}}, err
}

// prepareLetter opens the box, and completes l. name is its receiver, if that has to be resolved.
func (s *session) prepareLetter(ctx context.Context, p *postParams, l *letters.Letter, name string) error {
	if err := s.openBox(ctx, p.Box); err != nil {
		return err
	}
	if name != "" {
		if err := s.resolveReceiver(ctx, l, name, p.Wait); err != nil {
			return err
		}
	}
	if p.Expires > 0 {
		l.Expires = time.Now().Add(time.Duration(p.Expires))
	}
	return nil
}

// resultOfPost returns the receipt for a letter that is on disk, or with "wait" the task that waits for it.
func (s *session) resultOfPost(key string, wait *seconds) any {
	pending := receipt{Key: key, State: letters.Waiting}
	if wait == nil || *wait == 0 {
		return pending
	}
	return task{run: func(ctx context.Context) (any, error) { return s.awaitReceipt(ctx, pending, time.Duration(*wait)) }}
}

// awaitReceipt waits for the response to a letter. A letter that is still pending is not an error.
func (s *session) awaitReceipt(ctx context.Context, pending receipt, wait time.Duration) (receipt, error) {
	waiting, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	answer, err := s.mail.box.Answer(waiting, pending.Key)
	if err != nil && errors.Is(err, waiting.Err()) {
		return pending, nil
	}
	return receipt{pending.Key, letters.Done, newBody(answer)}, err
}

// resolveReceiver addresses l to the member with that name, to the node that the box knows under it, or
// else to a connected node, for which it may wait.
func (s *session) resolveReceiver(ctx context.Context, l *letters.Letter, name string, wait *seconds) error {
	isMember := func() bool { return hooks.Guard(s.node).Policy().IsReserved(name) }
	receivers := func() []zyre.Peer { return s.node.PeersByGroup(naming.ServiceGroup + l.Service) }
	isFound := func() bool {
		_, err := lookup.FindPeer(receivers(), name)
		return isMember() || !errors.Is(err, lookup.ErrNoPeer)
	}
	if !isFound() {
		file, err := s.mail.read(ctx)
		if err != nil {
			return err
		}
		known, err := file.Find(name)
		if err != nil {
			return err
		}
		if known.Rank >= boxfile.HasBox && !known.Peer.IsZero() {
			l.To = known.Peer
			return nil
		}
		if err := s.awaitPeers(ctx, wait, s.called(name, waitrule.Named, isFound)); err != nil {
			return err
		}
	}
	if isMember() {
		l.Member = name
		return nil
	}
	peer, err := lookup.ResolveNode(ctx, s.node, receivers(), name)
	if errors.Is(err, lookup.ErrNoPeer) {
		return errorf(codeNoReceiver, "this box has never seen a node named %q that receives letters: use its ID, or a service", name)
	}
	l.To = peer.ID
	return err
}
