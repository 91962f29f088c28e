package roster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// askSerial is followed by the serial in a device's request for the roster.
	askSerial = askRoster + " "
	// roundInterval is the time between rounds, in which the inviter sends the roster to the members and
	// reads its directory. Devices that boot together thus cost the members one update, not one each.
	roundInterval = time.Second
	// refusalBurst is the number of refusals of one kind that are logged before rate limiting starts.
	refusalBurst = 10
)

// Fleet describes an invitation for many devices.
type Fleet struct {
	// Prefix identifies the invitation, and starts the name of each device: PREFIX-SERIAL.
	Prefix string
	// Roles are assigned to each device.
	Roles []string
	// Count is the maximum number of devices. Removing a device does not free its slot.
	Count int
	// For is how long the code is valid, from when it was first issued. Zero means [InviteTime] for a
	// new invitation, and the saved time for a resumed one.
	For time.Duration
	// Admitted, if not nil, is called once for each member that has used the code, even in an earlier
	// run. It runs on the goroutine of InviteFleet.
	Admitted func(zyre.Identity)
	// Extend keeps the code of the saved invitation, even if that has expired or is used up. Count is then
	// the new total, and For counts from now. If they are zero, the saved values apply, and an expired code
	// is valid for as long as it was before. Roles must be nil or unchanged.
	Extend bool
	// Readmit is the name of a removed member, PREFIX-SERIAL. During this call, one new key may join with
	// that serial, without using a slot. That can be any holder of the code. The invitation must be
	// saved and unexpired, unless Extend is set. Count, For and Roles may be zero.
	Readmit string
}

// InviteFleet is like [Invite], but its code admits up to fleet.Count devices, which call [JoinFleet] or
// [Join]. When all of them have confirmed or were removed, it returns the names of the connected members
// that have the final roster. It fails if the code expires first.
//
// The invitation is saved in ownerDir. If ctx ends or the program is killed, a call with the same terms
// resumes it with the same code. "zyre roster invite PREFIX --revoke" ends it for good. After it has
// ended, a call without Fleet.Extend or Fleet.Readmit replaces it with a new code, which
// "zyre roster invite PREFIX --extend --previous" can undo.
//
// Anyone who has the code can become a member with fleet.Roles while InviteFleet runs, so set rules first.
// The holder cannot pose as the inviter, replace a member, reuse a removed key, take a removed name other
// than Fleet.Readmit, or choose a name that the current rules would give more permissions. Refusals are logged to cfg.Logger.
func InviteFleet(ctx context.Context, ownerDir string, cfg zyre.Config, fleet Fleet, show func(Invitation)) (members []string, err error) {
	f := &fleetInviter{dir: rosterfile.Dir(ownerDir), admitted: fleet.Admitted, round: make(chan struct{})}
	f.refusals.Burst = refusalBurst
	f.network, err = virtual.Choose(ctx, cfg.Network)
	if err != nil {
		return nil, err
	}
	terms := rosterfile.Terms{Prefix: fleet.Prefix, Roles: fleet.Roles, Count: fleet.Count, For: fleet.For}
	if reuse := (rosterfile.Reuse{Extend: fleet.Extend, Readmit: fleet.Readmit}); reuse != (rosterfile.Reuse{}) {
		f.saved, err = f.dir.ReuseInvitation(terms, reuse, virtual.Now(f.network))
	} else {
		f.saved, err = f.dir.OpenInvitation(terms, InviteTime, virtual.Now(f.network))
	}
	if err != nil {
		return nil, err
	}
	f.expires = f.saved.Expires()
	f.deadline = time.Now().Add(f.expires.Sub(virtual.Now(f.network)))
	code, own, err := inviterOf(f.dir, f.saved)
	if err != nil {
		return nil, err
	}
	codeNode, mesh, err := startWithCode(ctx, cfg, own)
	if err != nil {
		return nil, err
	}
	defer closeNode(codeNode)
	f.node, err = startOwner(ctx, ownerDir, cfg)
	if err != nil {
		return nil, err
	}
	defer closeNode(f.node)
	if err := dialNewcomers(codeNode, cfg.Peers, f.dir, ""); err != nil {
		return nil, err
	}
	show(Invitation{Code: code, Peers: peersOf(codeNode)})
	return f.run(ctx, mesh)
}

// fleetInviter runs a saved invitation. All that must survive it is in the directory, which other programs
// may change at any time.
type fleetInviter struct {
	dir      rosterfile.Dir
	saved    *rosterfile.Invitation
	expires  time.Time // the saved expiry
	deadline time.Time // the expiry on the monotonic clock, in case the wall clock is set back
	network  virtual.Network
	node     *zyre.Node // the owner's node
	admitted func(zyre.Identity)
	reported int // the number of devices that were passed to admitted

	signing virtual.Mutex // makes requests queue here instead of polling the directory's lock

	mu       sync.Mutex
	round    chan struct{}         // closed when the next round has ended; guarded by mu
	refusals loglimit.Limiter[int] // by failure code; guarded by mu
}

// handle answers a device. Requests run concurrently.
func (f *fleetInviter) handle(ctx context.Context, r *service.Request) ([]byte, error) {
	if string(r.Body) == confirm {
		return nil, f.failure(r.CallerKey, f.dir.Confirm(r.CallerKey))
	}
	serial, isAsk := strings.CutPrefix(string(r.Body), askSerial)
	if !isAsk {
		return nil, service.Fail(codeRefused, "unknown request")
	}
	f.signing.Lock()
	newest, err := f.dir.Enroll(f.saved, r.CallerKey, serial, virtual.Now(f.network))
	f.signing.Unlock()
	if err != nil {
		return nil, f.failure(r.CallerKey, err)
	}
	f.mu.Lock()
	round := f.round
	f.mu.Unlock()
	select {
	case <-round: // the members now accept the device
		return newest.Text, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// failure logs why the request of key has failed, and returns the response. It returns nil if err is nil.
func (f *fleetInviter) failure(key curve.Key, err error) error {
	code := codeNotSigned
	switch {
	case err == nil:
		return nil
	case errors.Is(err, rosterfile.ErrRefused):
		code = codeRefused
	case errors.Is(err, rosterfile.ErrFull):
		code = codeUsed
	case errors.Is(err, rosterfile.ErrNotOpen):
		code = codeEnded
	}
	f.mu.Lock()
	_, isLogged := f.refusals.Allow(code, time.Now())
	f.mu.Unlock()
	if isLogged {
		f.node.Logger().Warn("a device with the code was refused", "key", key, "error", err)
	}
	return service.Fail(code, err.Error())
}

// run serves devices until the invitation or ctx ends.
func (f *fleetInviter) run(ctx context.Context, mesh *service.Mesh) (members []string, err error) {
	defer func() { close(f.round) }()
	// The directory may be a restored backup, so fetch the members' roster before signing anything.
	_ = hooks.Guard(f.node).AwaitSettled(ctx) // The loop below handles the end of ctx.
	propagate(ctx, f.node)
	if _, err := mesh.Serve(joinService, f.handle, hooks.LayerEndpoint); err != nil {
		return nil, err
	}
	for {
		members = f.runRound(context.WithoutCancel(ctx))
		progress, err := f.dir.Progress(f.saved)
		hasEnded := false
		if err == nil && f.isOver(progress) {
			progress, hasEnded, err = f.dir.EndInvitation(f.saved, f.isOver)
		}
		if err != nil {
			return nil, endedElsewhere(err)
		}
		f.report(progress)
		switch {
		case hasEnded && progress.IsComplete():
			return members, nil
		case hasEnded:
			return nil, errtext.New(fmt.Sprintf("the code has expired: %s", progress), context.DeadlineExceeded)
		case ctx.Err() != nil:
			return nil, fmt.Errorf("%s; the invitation is saved, and the same command resumes it: %w", progress, ctx.Err())
		}
		_ = clock.Sleep(ctx, min(roundInterval, time.Until(f.deadline))) // if ctx ends, one more round follows
	}
}

// runRound sends the roster to the members, releases the requests that were waiting for that, and returns
// the names of the members that have it.
func (f *fleetInviter) runRound(ctx context.Context) []string {
	f.mu.Lock()
	round := f.round
	f.round = make(chan struct{})
	f.mu.Unlock()
	defer close(round)
	return propagate(ctx, f.node)
}

// report passes the new devices to f.admitted.
func (f *fleetInviter) report(progress rosterfile.Progress) {
	for ; f.reported < len(progress.Devices); f.reported++ {
		member, listed := progress.Roster.Policy.Member(progress.Devices[f.reported].Key)
		if listed && f.admitted != nil {
			member.Roles = slices.Clone(member.Roles) // the next roster is signed from this one
			f.admitted(zyre.Identity(member))
		}
	}
}

// isOver reports whether the invitation is complete or has expired. It moves the deadline if another program
// has extended the invitation.
func (f *fleetInviter) isOver(progress rosterfile.Progress) bool {
	f.deadline = f.deadline.Add(progress.Expires.Sub(f.expires))
	f.expires = progress.Expires
	return progress.IsComplete() || !time.Now().Before(f.deadline) || !virtual.Now(f.network).Before(f.expires)
}

func endedElsewhere(err error) error {
	if errors.Is(err, rosterfile.ErrNotOpen) {
		return errors.New("the invitation was revoked, or another run of this command has finished it")
	}
	return err
}
