package roster

import (
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
)

// presentBackoff is the delay before a node presents its roster to the same member again.
var presentBackoff = backoff.Policy{First: 2 * time.Second, Max: 10 * time.Minute}

// Offer implements link.Credentials: it offers the roster to a member that may not know this node yet.
func (x *exchanger) Offer(server curve.Key) []byte {
	r := x.enforced.Load()
	if r == nil {
		return nil // a gossip hub without a node exchanges no rosters
	}
	_, listsServer := r.Policy.Member(server)
	isMember := x.guard.Self().Name != ""
	if !listsServer || !isMember || !x.presentations.isDue(server, r.Serial, time.Now()) {
		return nil
	}
	return r.Text
}

// Presented implements link.Credentials.
func (x *exchanger) Presented(server curve.Key) {
	r := x.enforced.Load()
	x.presentations.record(server, r.Serial, time.Now())
	m, _ := r.Policy.Member(server)
	x.log.Info("presented the roster to a member that does not know this node", "member", m.Name, "serial", r.Serial)
}

// presentations paces how often a node presents its roster. It is safe for concurrent use.
type presentations struct {
	mu     sync.Mutex
	serial uint64                     // the roster that byKey applies to
	byKey  map[curve.Key]presentation // only members
}

type presentation struct {
	at    time.Time
	delay time.Duration // until the next one
}

func (p *presentations) isDue(to curve.Key, serial uint64, now time.Time) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	last, isRepeat := p.byKey[to]
	return serial != p.serial || !isRepeat || now.Sub(last.at) >= last.delay
}

func (p *presentations) record(to curve.Key, serial uint64, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if serial != p.serial || p.byKey == nil {
		p.serial = serial
		p.byKey = map[curve.Key]presentation{}
	}
	delay := presentBackoff.Next(p.byKey[to].delay)
	p.byKey[to] = presentation{now, delay}
}
