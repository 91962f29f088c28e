package roster

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// InviteTime is how long a code of [Invite] is valid. It is also the default of Fleet.For.
	InviteTime = 10 * time.Minute
	// propagationTimeout is how long an invitation waits for unresponsive members, both before and
	// after signing. They receive the roster later.
	propagationTimeout = 1500 * time.Millisecond
	// closeTimeout is the timeout for shutting down an invitation's nodes.
	closeTimeout = 3 * time.Second
)

// The service of an invitation, and the two requests of a newcomer.
const (
	joinService = "invitation"
	askRoster   = "ask"
	confirm     = "confirm"
)

// The failure codes of these requests.
const (
	codeRefused   = 403
	codeUsed      = 409
	codeEnded     = 410
	codeNotSigned = 507
)

// Invitation contains what a new device needs in order to call [Join].
type Invitation struct {
	// Code is the secret to pass to Join. Only the code of [InviteFleet] admits more than one device.
	Code string
	// Peers lists the inviter's endpoints in the format of zyre.Config.Peers. If beacons cannot
	// reach the new device, it must pass at least one of these endpoints to [Join], in cfg.Peers.
	// The list starts with the endpoints in Config.Advertise, includes VPN addresses, and ends with
	// link-local and loopback addresses.
	Peers []string
	// Replaces is true if the new device will replace an earlier one with the same name. The earlier
	// device is in the roster, but never confirmed its invitation or connected to the owner.
	Replaces bool
}

// Invite creates a single-use code, passes it to the show callback, and admits the device that calls
// [Join] with that code. Once the device has joined, Invite returns the names of the members that have
// the new roster. It fails after [InviteTime], or when ctx ends.
//
// Invite starts two nodes with cfg: one for the owner, and one that accepts only a device with the
// code. If the device cannot dial this host, add the device's endpoint and key to cfg.Peers. If the
// device was added to the roster but never confirmed that it had joined, Invite returns an error that
// says so. You can then invite the same name again.
func Invite(ctx context.Context, ownerDir string, cfg zyre.Config, name string, roles []string, show func(Invitation)) (members []string, err error) {
	in := &inviter{dir: rosterfile.Dir(ownerDir), name: name, roles: roles, joined: make(chan struct{}, 1)}
	replaces, err := in.dir.CheckInvitation(name, roles)
	if err != nil {
		return nil, err
	}
	code, secret := newCode()
	codeNode, mesh, err := startWithCode(ctx, cfg, zyre.Config{Security: &zyre.Security{Secret: secret}})
	if err != nil {
		return nil, err
	}
	withdraw := sync.OnceFunc(func() { closeNode(codeNode) })
	defer withdraw()
	in.codeGuard = hooks.Guard(codeNode)
	in.node, err = startOwner(ctx, ownerDir, cfg)
	if err != nil {
		return nil, err
	}
	defer closeNode(in.node)
	// If the device was killed before it confirmed, joining the mesh counts as confirmation.
	in.node.Observe(zyre.Observer{Event: func(ev *zyre.Event) { in.confirmed(hooks.Guard(in.node).Key(ev.Peer)) }})
	if _, err := mesh.Serve(joinService, in.handle, hooks.LayerEndpoint, service.Parallel(1)); err != nil {
		return nil, err
	}
	if err := dialNewcomers(codeNode, cfg.Peers, in.dir, name); err != nil {
		return nil, err
	}
	show(Invitation{Code: code, Peers: peersOf(codeNode), Replaces: replaces})
	return in.await(ctx, withdraw)
}

// peersOf returns the value of Invitation.Peers.
func peersOf(codeNode *zyre.Node) (peers []string) {
	for _, endpoint := range invitationEndpoints(codeNode) {
		peers = append(peers, endpoint+"|"+hooks.Guard(codeNode).Self().Key.String())
	}
	return peers
}

// inviter holds the state of one invitation.
type inviter struct {
	dir       rosterfile.Dir
	name      string
	roles     []string
	node      *zyre.Node    // the owner's node
	codeGuard *access.Guard // guard of the node that accepts the code
	joined    chan struct{} // signaled when the device has its roster

	mu      sync.Mutex
	device  curve.Key // the key that has used the code; guarded by mu
	failure error     // why the last request could not be granted; guarded by mu
}

// handle answers a newcomer. One request runs at a time.
func (in *inviter) handle(ctx context.Context, r *service.Request) ([]byte, error) {
	key := in.codeGuard.Key(r.Caller)
	device, _ := in.state()
	switch {
	case !device.IsZero() && device != key:
		return nil, service.Fail(codeUsed, "another device has used the code")
	case string(r.Body) == confirm:
		in.confirmed(key)
		return nil, nil
	case device.IsZero():
		if err := in.admit(ctx, key); err != nil {
			return nil, service.Fail(codeNotSigned, err.Error())
		}
	}
	propagate(ctx, in.node)
	newest, err := in.dir.Load()
	if err != nil {
		return nil, err
	}
	return newest.Text, nil
}

// admit synchronizes with the connected members, and adds key to the newest roster.
func (in *inviter) admit(ctx context.Context, key curve.Key) error {
	if err := hooks.Guard(in.node).AwaitSettled(ctx); err != nil {
		return err
	}
	propagate(ctx, in.node)
	_, err := in.dir.Admit(key, in.name, in.roles)
	in.mu.Lock()
	defer in.mu.Unlock()
	in.failure = err
	if err == nil {
		in.device = key
	} else {
		in.wake()
	}
	return err
}

// propagate exchanges the roster with the connected members, and returns the names of those that have it.
func propagate(ctx context.Context, node *zyre.Node) []string {
	ctx, cancel := context.WithTimeout(ctx, propagationTimeout)
	defer cancel()
	members, _ := Sync(ctx, node) // the result omits unresponsive members, and signing reports a full disk
	return members
}

func (in *inviter) state() (device curve.Key, failure error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.device, in.failure
}

// confirmed ends the invitation if key is that of the invited device.
func (in *inviter) confirmed(key curve.Key) {
	if device, _ := in.state(); !key.IsZero() && key == device {
		in.wake()
	}
}

func (in *inviter) wake() { clock.Wake(in.joined) }

// await waits for the end of the invitation.
func (in *inviter) await(ctx context.Context, withdraw func()) ([]string, error) {
	var ended error
	select {
	case <-in.joined:
	case <-ctx.Done():
		ended = ctx.Err()
	case <-time.After(InviteTime):
		ended = errtext.New(fmt.Sprintf("the code expired after %v", InviteTime), context.DeadlineExceeded)
	}
	withdraw() // no request runs after this
	device, failure := in.state()
	switch {
	case failure != nil:
		return nil, failure
	case device.IsZero():
		return nil, fmt.Errorf("no device has joined, and the code is no longer valid: %w", ended)
	case ended != nil && len(in.joined) == 0:
		return nil, fmt.Errorf("%q was added to the roster but has not confirmed; if it failed to join, invite it again: %w", in.name, ended)
	}
	members := append(propagate(context.WithoutCancel(ctx), in.node), in.name)
	slices.Sort(members)
	return slices.Compact(members), in.dir.Confirm(device)
}

// startOwner starts the owner's node alongside the node for the code, which already uses cfg.Listen.
func startOwner(ctx context.Context, dir string, cfg zyre.Config) (*zyre.Node, error) {
	cfg.Discard = true
	node, err := Start(ctx, dir, cfg) // works if Listen is empty or a range
	if err != nil && cfg.Listen != "" {
		cfg.Listen = ""
		cfg.Advertise = nil
		return Start(ctx, dir, cfg)
	}
	return node, err
}
