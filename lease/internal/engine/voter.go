// Package engine is part of lease: it implements the lease protocol for voters and candidates. It
// has no clock, socket, file, goroutine or lock. Package lease drives it.
//
// Each voter promises the lease to one node at a time, for five seconds. A node holds the lease while
// it has promises from a quorum, and each term has a higher epoch than the last. The holder renews
// the promises every second. If it cannot, it stops one second before it could lose its quorum.
//
// Times come from a clock that keeps running while the host is suspended.
//
// A candidate that has no quorum after 500 ms plus two round trips has lost the round, and releases
// its promises. Each consecutive lost round adds 500 ms to that timeout to allow for slow disks, up
// to 1.8 s in total. The candidate then backs off for a random number of round trips: up to two per
// consecutive lost round, and at most eight.
package engine

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// PromiseTime is how long a promise lasts. It is not configurable, because a restarted voter must
// know how long its last promise may remain valid.
const PromiseTime = 5 * time.Second

const (
	maxEpoch     = 999_999_999_999_999
	maxEpochJump = 1_000_000_000 // an epoch may be this much above the highest
)

// Kept is a voter's persistent state.
type Kept struct {
	Highest, Epoch uint64
	Holder         zre.ID
}

// State is a voter's response: the highest epoch that it has seen, and its last promise.
type State struct {
	Kept
	Left time.Duration // remaining time of the promise; 0 if this voter considers the lease free
}

func (s State) String() string {
	return fmt.Sprintf("%d %d %s %d", s.Highest, s.Epoch, s.Holder, s.Left.Milliseconds())
}

// ParseState parses a voter's response. Words that follow the first four are ignored.
func ParseState(text string) (s State, err error) {
	words := strings.Fields(text)
	if len(words) < 4 {
		return s, fmt.Errorf("expected four space-separated fields, not %q", text)
	}
	var errs [4]error
	s.Highest, errs[0] = strconv.ParseUint(words[0], 10, 50)
	s.Epoch, errs[1] = strconv.ParseUint(words[1], 10, 50)
	s.Holder, errs[2] = zre.ParseID(words[2])
	left, err := strconv.ParseUint(words[3], 10, 32)
	errs[3] = err
	s.Left = time.Duration(left) * time.Millisecond
	if err := errors.Join(errs[:]...); err != nil {
		return State{}, err
	}
	if s.Left > PromiseTime {
		return State{}, fmt.Errorf("the voter's remaining lease time of %v exceeds the maximum", s.Left)
	}
	return s, nil
}

// Voter grants a lease to one node at a time.
type Voter struct {
	kept  Kept
	until mono.Time // the end of the last promise
}

// NewVoter returns a voter that has just started. It acts as if it had renewed its last
// promise now; without a file, it promises nothing for as long as a promise lasts.
func NewVoter(now mono.Time, kept Kept) *Voter {
	return &Voter{kept: kept, until: now.Add(PromiseTime)}
}

// Kept returns the state that must be on disk before the last answer is sent.
func (v *Voter) Kept() Kept { return v.kept }

// Show returns the state of the voter.
func (v *Voter) Show(now mono.Time) State {
	return State{v.kept, max(0, v.until.Sub(now))}
}

// CheckEpoch parses and validates the epoch of a request.
func (v *Voter) CheckEpoch(text string) (uint64, error) {
	epoch, err := strconv.ParseUint(text, 10, 64)
	if err != nil || epoch < 1 || epoch > maxEpoch {
		return 0, fmt.Errorf("epoch %q: expected a number from 1 to %d", text, uint64(maxEpoch))
	}
	if epoch > v.kept.Highest+maxEpochJump {
		return 0, fmt.Errorf("epoch %d is more than %d above the highest known epoch, %d", epoch, maxEpochJump, v.kept.Highest)
	}
	return epoch, nil
}

// Learn notes an epoch that CheckEpoch has accepted, so that the next term gets a higher one.
func (v *Voter) Learn(epoch uint64) { v.kept.Highest = max(v.kept.Highest, epoch) }

// Take promises the lease for a new term, if no promise is active and the epoch is higher than any
// seen before.
func (v *Voter) Take(now mono.Time, caller zre.ID, epoch uint64) State {
	if v.until <= now && epoch > v.kept.Highest {
		v.promise(now, caller, epoch)
	}
	return v.Show(now)
}

// Keep renews the promise of a running term, or adds this voter to it.
func (v *Voter) Keep(now mono.Time, caller zre.ID, epoch uint64) State {
	isPromisedTerm := v.kept.Holder == caller && v.kept.Epoch == epoch
	if v.until <= now || isPromisedTerm {
		v.promise(now, caller, epoch)
	}
	return v.Show(now)
}

func (v *Voter) promise(now mono.Time, caller zre.ID, epoch uint64) {
	v.kept = Kept{max(v.kept.Highest, epoch), epoch, caller}
	v.until = now.Add(PromiseTime)
}

// Free ends the promise of a caller that no longer needs it.
func (v *Voter) Free(now mono.Time, caller zre.ID, epoch uint64) State {
	if v.kept.Holder == caller && v.kept.Epoch == epoch {
		v.until = v.until.Min(now)
	}
	return v.Show(now)
}
