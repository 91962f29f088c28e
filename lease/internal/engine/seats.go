package engine

import (
	"maps"

	"github.com/zyremesh/go-zyre/internal/mono"
	rules "github.com/zyremesh/go-zyre/lease/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// A Key is the public key that a node has proved, or zero if keys do not count.
type Key [32]byte

// Seats keeps one key from answering for too many voters, whose IDs are only claims. The zero
// value is ready to use.
type Seats struct {
	until map[seat]mono.Time // a promise in the last answer may count until then
}

type seat struct {
	key   Key
	voter zre.ID
}

// SeatsOfEach returns for how many of the voters one key may answer, if so many members may vote.
// It is more than one only where members have to run several voters.
func SeatsOfEach(voters, members int) int {
	members = max(members, 1)
	return (voters + members - 1) / members
}

// Take reports whether an answer that key gives now counts for a voter. It does not while the
// key's answers for limit other voters may still count.
func (s *Seats) Take(now mono.Time, key Key, voter zre.ID, limit int) bool {
	maps.DeleteFunc(s.until, func(_ seat, until mono.Time) bool { return until <= now })
	others := 0
	for taken := range s.until {
		if taken.key == key && taken.voter != voter {
			others++
		}
	}
	if others >= limit {
		return false
	}
	if s.until == nil {
		s.until = map[seat]mono.Time{}
	}
	s.until[seat{key, voter}] = now.Add(rules.PromiseTime)
	return true
}
