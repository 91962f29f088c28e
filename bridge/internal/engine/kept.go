package engine

import (
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// kept retains this site's latest shouts that reached the server, for retransmission.
type kept struct {
	all   []keptShout
	bytes int
}

type keptShout struct {
	at mono.Time
	Shout
}

// add keeps a shout. One that another bridge has sent again is kept too, because either bridge may
// be the first to answer a request.
func (k *kept) add(now mono.Time, s *Shout) {
	k.all = append(k.all, keptShout{now, *s})
	k.bytes += s.size()
	k.expire(now)
}

func (k *kept) expire(now mono.Time) {
	for len(k.all) > 0 && (k.bytes > keepBytes || now.Sub(k.all[0].at) > keepTime) {
		k.bytes -= k.all[0].size()
		k.all[0] = keptShout{}
		k.all = k.all[1:]
	}
}

// drop forgets the shouts for which unfit is true.
func (k *kept) drop(unfit func(*Shout) bool) {
	k.all = slices.DeleteFunc(k.all, func(s keptShout) bool {
		if !unfit(&s.Shout) {
			return false
		}
		k.bytes -= s.size()
		return true
	})
}

// tails returns, for each run, the latest kept numbers that have no gap among them.
func (k *kept) tails() map[string]Span {
	tails := map[string]Span{}
	for i := range k.all {
		s := &k.all[i]
		tail, known := tails[s.Run]
		if !known || s.Number != tail.Last+1 {
			tail.First = s.Number
		}
		tail.Last = s.Number
		tails[s.Run] = tail
	}
	return tails
}

func (k *kept) since(now mono.Time, ago time.Duration) []Shout {
	var all []Shout
	for _, s := range k.all {
		if now.Sub(s.at) <= ago {
			all = append(all, s.Shout)
		}
	}
	return all
}

// sent reports whether the same shout was recently sent in this run.
func (k *kept) sent(now mono.Time, run, key string) bool {
	for i := len(k.all) - 1; i >= 0 && now.Sub(k.all[i].at) < stuckTimeout; i-- {
		if s := &k.all[i].Shout; s.Run == run && strings.HasPrefix(key, string(s.Peer[:])) && contentKey(s) == key {
			return true
		}
	}
	return false
}
