package rollout

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/names/naming"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// OffersGroup is the group of the nodes that receive files for themselves alone.
const OffersGroup = naming.ServiceGroup + content.OfferService

// Plan says whom a publisher waits for.
type Plan struct {
	Expect []string      // names and roles
	Wait   time.Duration // for a device that is away
	Stay   bool          // the publisher runs until it is interrupted
}

// Tracker follows the published files at the expected devices, and at all receivers that have a
// command. One goroutine calls its methods, except for those that Watch installs.
type Tracker struct {
	asker
	Plan
	node    *zyre.Node
	content *content.Content
	ctx     context.Context
	stop    context.CancelFunc
	work    sync.WaitGroup

	policy  *access.Policy // from which devices was made
	devices []device
	began   time.Time
	stats   content.Stats // at the last look
	moved   time.Time     // when a transfer last moved

	mu        sync.Mutex
	files     []hooks.File // guarded by mu; nil until they have been read
	version   int          // guarded by mu; counts the changes of files
	followers []*follower  // guarded by mu
	news      []Report     // guarded by mu; Look takes them
	// clients has what the servers of files have seen of present peers. It is guarded by mu.
	clients map[clientID]*client
}

// NewTracker returns a tracker, or an error if the plan names a device that cannot exist.
func NewTracker(ctx context.Context, m *service.Mesh, plan Plan) (*Tracker, error) {
	t := &Tracker{asker: newAsker(m), Plan: plan, node: m.Node(), clients: map[clientID]*client{}}
	err := t.resolve()
	if guard := hooks.Guard(t.node); err != nil && guard.Policy().IsRoster() {
		select { // a peer may have a newer roster
		case <-guard.Settled():
		case <-ctx.Done():
		}
		err = t.resolve()
	}
	return t, err
}

// resolve applies the current roster or keyring. After an error, the devices stay as they were.
func (t *Tracker) resolve() error {
	t.policy = hooks.Guard(t.node).Policy()
	devices, err := resolve(t.policy, t.Expect)
	if err == nil {
		t.devices = devices
	}
	return err
}

// Start begins to follow the files that c publishes. The caller must call Stop.
func (t *Tracker) Start(ctx context.Context, c *content.Content) {
	t.content = c
	t.began = time.Now()
	t.ctx, t.stop = context.WithCancel(ctx)
	t.work.Go(func() {
		for files := range hooks.Of(c).Published(t.ctx) {
			t.mu.Lock()
			if !slices.Equal(files, t.files) {
				t.files = files
				t.version++
			}
			t.mu.Unlock()
		}
	})
}

// Stop ends all questions.
func (t *Tracker) Stop() {
	t.stop()
	t.work.Wait()
}

// Look brings the tracker up to date, and returns what has happened since the last call. The caller
// must have passed all waiting events to Note.
func (t *Tracker) Look(now time.Time, st *content.Stats) []Report {
	if hooks.Guard(t.node).Policy() != t.policy && len(t.Expect) > 0 {
		_ = t.resolve() // a device that is removed from the list is reported as missing
	}
	if *st != t.stats || st.Behind > 0 {
		t.stats = *st
		t.moved = now
	}
	peers := t.node.Peers()
	t.mu.Lock()
	defer t.mu.Unlock()
	here := map[clientID]*zyre.Peer{}
	for i := range peers {
		here[t.clientOf(&peers[i])] = &peers[i]
	}
	for _, f := range t.followers {
		t.update(f, here[f.id], now)
	}
	for i := range peers {
		if peers[i].State == zyre.Ready { // a silent one may have been replaced already
			t.meet(&peers[i], now)
		}
	}
	t.prune(here, now)
	news := t.news
	t.news = nil
	return news
}

// meet follows a peer if that is new, and an expected receiver or one with a command.
func (t *Tracker) meet(p *zyre.Peer, now time.Time) {
	id := t.clientOf(p)
	part := p.Headers[Header]
	receives := part == Stores || slices.Contains(p.Groups, OffersGroup) || t.clients[id].hasSubscribed()
	isWanted := part == Runs || receives && t.isExpected(p)
	if !isWanted || slices.ContainsFunc(t.followers, func(f *follower) bool { return f.id == id && f.part == part }) {
		return
	}
	member, _ := t.policy.Member(id.key)
	f := &follower{id: id, part: part, member: member.Name, met: now, heard: now, wake: make(chan struct{}, 1)}
	t.followers = append(t.followers, f)
	t.update(f, p, now)
}

func (t *Tracker) isExpected(p *zyre.Peer) bool {
	key := console.KeyOf(t.node, p.Headers)
	return slices.ContainsFunc(t.devices, func(d device) bool { return d.is(p, key) })
}

// prune forgets the receivers that have left and no longer matter.
func (t *Tracker) prune(here map[clientID]*zyre.Peer, now time.Time) {
	all := slices.Clone(t.followers)
	t.followers = slices.DeleteFunc(t.followers, func(f *follower) bool {
		isStranger := !t.isExpected(&f.peer) && (t.Stay || !f.isInvolved)
		isObsolete := slices.ContainsFunc(all, f.isReplacedBy) || !f.isHere && isStranger
		if isObsolete && f.cancel != nil {
			f.cancel()
		}
		return isObsolete
	})
	for id, c := range t.clients {
		if here[id] == nil && now.Sub(c.seen) > stallTime {
			delete(t.clients, id)
		}
	}
}
