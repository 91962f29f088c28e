package machine

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/lease/internal/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// A Key is a node's authenticated public key, or zero if keys are not checked.
type Key [32]byte

// Seats limits how many voters one key can answer for, because node IDs are not authenticated. The
// zero value is ready to use.
type Seats struct {
	taken []seat
}

type seat struct {
	key   Key
	voter zre.ID
	until mono.Time // a promise in the last answer may count until then
}

// SeatsOfEach returns how many voters one key may represent. members is the number of members that
// are allowed to vote. The result exceeds one only if there are more voters than such members.
func SeatsOfEach(voters, members int) int {
	members = max(members, 1)
	return (voters + members - 1) / members
}

// Take reports whether an answer from key counts for the given voter. It returns false while the
// key's answers still count for limit other voters.
func (s *Seats) Take(now mono.Time, key Key, voter zre.ID, limit int) bool {
	s.taken = slices.DeleteFunc(s.taken, func(old seat) bool { return old.until <= now })
	others := 0
	for _, old := range s.taken {
		if old.key == key && old.voter != voter {
			others++
		}
	}
	if others >= limit {
		return false
	}
	s.taken = slices.DeleteFunc(s.taken, func(old seat) bool { return old.key == key && old.voter == voter })
	s.taken = append(s.taken, seat{key, voter, now.Add(engine.PromiseTime)})
	return true
}
