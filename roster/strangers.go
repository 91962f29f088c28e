package roster

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

const refusedRosterText = "refused the roster that a device presented"

var (
	errNotSigned  = errors.New("the owner of this mesh has not signed it")
	errNotListed  = errors.New("it does not list the key of the device")
	errNotNewer   = errors.New("it is not newer than this node's roster: add or invite the device again")
	errWasRemoved = errors.New("the device was removed from the mesh: add it again with a new key")
)

// presentedRoster is a verified roster from a stranger, on its way to run.
type presentedRoster struct {
	roster *rosterfile.Roster
	key    curve.Key
	result chan<- error
}

// Admit implements link.Credentials. The decision does not depend on the serial number or size of this
// node's roster, so it reveals neither.
func (x *exchanger) Admit(client curve.Key, local, remote netip.Addr, size int) func([]byte, error) {
	if !x.isRunning.Load() || !x.node.Serves(local) {
		return nil
	}
	own := x.enforced.Load()
	_, isListed := x.guard.Policy().Member(client)
	if isListed || wasRemoved(own, client) { // removed devices keep dialing, and would use up the budget
		return nil
	}
	release, err := x.strangers.take(x.clock.Now(), remote, size)
	if err != nil {
		x.logRefusal(client, remote, err)
		return nil
	}
	return func(text []byte, err error) {
		defer release()
		x.endPresentation(client, remote, text, err)
	}
}

// endPresentation takes the roster that was read from a peer, or logs why not.
func (x *exchanger) endPresentation(key curve.Key, from netip.Addr, text []byte, err error) {
	if err == nil {
		err = x.takePresented(text, key)
	}
	if err != nil {
		x.logRefusal(key, from, err)
	}
}

func wasRemoved(r *rosterfile.Roster, key curve.Key) bool {
	return slices.ContainsFunc(r.Former, func(m access.Member) bool { return m.Key == key })
}

// logRefusal logs a warning, unless the device only has to wait.
func (x *exchanger) logRefusal(key curve.Key, from netip.Addr, err error) {
	args := []any{"key", key.String(), "address", from, "error", err}
	if !errors.Is(err, errTooMany) && !errors.Is(err, errTooOften) {
		x.warn(refusedRosterText, args...)
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if _, ok := x.warnings.Allow(err.Error(), time.Now()); ok {
		x.log.Info(refusedRosterText, args...)
	}
}

// takePresented verifies a stranger's roster, and returns once run has applied or refused it.
func (x *exchanger) takePresented(text []byte, key curve.Key) error {
	if !isSignedBy(x.enforced.Load().Owner, text) {
		return errNotSigned
	}
	r, err := rosterfile.Parse(text)
	if err != nil {
		return err
	}
	if _, isListed := r.Policy.Member(key); !isListed {
		return errNotListed
	}
	result := make(chan error, 1)
	select {
	case x.presented <- presentedRoster{r, key, result}:
		return <-result
	case <-x.ctx.Done():
		return nil
	}
}

// isSignedBy verifies the signature of a roster in normal form. It keeps a stranger's text from the parser.
func isSignedBy(owner ed25519.PublicKey, text []byte) bool {
	const keyword = "signature "
	end := len(text) - len(keyword) - hex.EncodedLen(ed25519.SignatureSize) - len("\n")
	if end < 0 {
		return false
	}
	digits, hasKeyword := bytes.CutPrefix(bytes.TrimSpace(text[end:]), []byte(keyword))
	signature, err := hex.AppendDecode(nil, digits)
	return hasKeyword && err == nil && ed25519.Verify(owner, text[:end], signature)
}

// applyPresented applies a stranger's roster if its serial number is higher. Unlike a member, a stranger
// cannot win a tie.
func (x *exchanger) applyPresented(r *rosterfile.Roster, key curve.Key) error {
	_, isListed := x.newest.Policy.Member(key)
	switch {
	case isListed:
		return nil // a roster that lists it has arrived meanwhile; members exchange theirs later
	case wasRemoved(x.newest, key):
		return errWasRemoved
	case r.Serial <= x.newest.Serial:
		return fmt.Errorf("serial %d: %w", r.Serial, errNotNewer)
	}
	if _, err := x.adopt(r); err != nil {
		return err
	}
	_ = x.apply() // the error is logged, and saving is retried
	return nil
}
