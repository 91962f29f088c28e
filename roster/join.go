package roster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// searchTimeout is how long Join searches for the inviter. It allows for a round-trip time of one
	// second.
	searchTimeout = 12 * time.Second
	// joinTimeout is the idle timeout of a request to the inviter.
	joinTimeout = 30 * time.Second
)

// ErrNoInvitation means that the code passed to [Join] has been used or has expired, or that the inviter
// is unreachable.
var ErrNoInvitation = errors.New("no invitation with this code")

var errRemoved = errors.New("the owner has already removed this device")

// Join uses an invitation code to join a mesh. It saves the new member's key and the roster in dir, and
// returns the member's identity. dir must be new or empty; if it already contains a roster, the error
// matches fs.ErrExist. After any other error, Join can be retried with the same directory.
//
// Join searches for the inviter for up to 12 seconds, using beacons and cfg.Peers. With a code of
// [InviteFleet], it is [JoinFleet] with an empty serial.
func Join(ctx context.Context, dir, code string, cfg zyre.Config) (zyre.Identity, error) {
	secret, err := parseCode(code)
	if err != nil {
		return zyre.Identity{}, err
	}
	if len(secret) > secretChars {
		return JoinFleet(ctx, dir, code, "", cfg)
	}
	memberDir := rosterfile.Dir(dir)
	cert, err := memberDir.Prepare()
	if err != nil {
		return zyre.Identity{}, err
	}
	mesh, err := startNewcomer(ctx, cfg, zyre.Config{Security: &zyre.Security{Cert: cert, Secret: secret}})
	if err != nil {
		return zyre.Identity{}, err
	}
	defer closeNode(mesh.Node())
	if err := search(ctx, mesh, func() bool { return len(mesh.Instances(joinService)) > 0 }); err != nil {
		return zyre.Identity{}, err
	}
	r, err := ask(ctx, mesh, askRoster, curve.Key{})
	if err != nil {
		return zyre.Identity{}, err
	}
	self, err := enter(memberDir, r, cert.PublicKey())
	if err == nil {
		sendConfirm(ctx, mesh, curve.Key{})
	}
	return self, err
}

// startNewcomer is like startWithCode, and also dials cfg.Peers.
func startNewcomer(ctx context.Context, cfg, own zyre.Config) (*service.Mesh, error) {
	node, mesh, err := startWithCode(ctx, cfg, own)
	if err != nil {
		return nil, err
	}
	for _, endpoint := range cfg.Peers {
		if err := node.Connect(endpoint); err != nil {
			closeNode(node)
			return nil, err
		}
	}
	return mesh, nil
}

// search waits until found reports that the inviter is connected.
func search(ctx context.Context, mesh *service.Mesh, found func() bool) error {
	looking, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	if err := mesh.Node().WaitFor(looking, found); err != nil {
		err := fmt.Errorf("%w was found: the code was already used or has expired, or the owner's host is unreachable; "+
			"if beacons cannot reach it, use the --peer command shown in the invitation", ErrNoInvitation)
		return errors.Join(err, ctx.Err())
	}
	return nil
}

// enter saves the first roster of the device with key.
func enter(dir rosterfile.Dir, r *rosterfile.Roster, key curve.Key) (zyre.Identity, error) {
	self, listed := r.Policy.Member(key)
	if !listed {
		return zyre.Identity{}, errRemoved
	}
	if err := dir.Enter(r); err != nil {
		return zyre.Identity{}, fmt.Errorf("the roster cannot be saved: %w; join again while the invitation is still open", err)
	}
	return zyre.Identity(self), nil
}

// sendConfirm reports that the roster is saved. If the request is lost, the member's first connection to
// the owner serves as confirmation.
func sendConfirm(ctx context.Context, mesh *service.Mesh, inviter curve.Key) {
	_, _ = mesh.Call(ctx, joinService, []byte(confirm), service.ToKey(inviter), service.NoWait(), service.Patience(closeTimeout))
}

// ask requests the roster from the node with the key inviter, or from any if that is zero.
func ask(ctx context.Context, mesh *service.Mesh, request string, inviter curve.Key) (*rosterfile.Roster, error) {
	text, err := mesh.Call(ctx, joinService, []byte(request), service.ToKey(inviter), service.NoWait(), service.Patience(joinTimeout))
	failure, isFailure := errors.AsType[*service.Failure](err)
	hasCode := func(code int) bool { return isFailure && failure.Code == code }
	switch {
	case hasCode(codeUsed) && inviter.IsZero():
		return nil, fmt.Errorf("%w is open: another device has already used the code; ask the owner for a new code", ErrNoInvitation)
	case hasCode(codeUsed):
		return nil, fmt.Errorf("%w is open: %s; ask the owner to extend the invitation", ErrNoInvitation, failure.Text)
	case hasCode(codeEnded):
		return nil, fmt.Errorf("%w is open: %s; ask the owner for a new code", ErrNoInvitation, failure.Text)
	case ctx.Err() != nil && err != nil:
		return nil, ctx.Err()
	case hasCode(codeNotSigned) || hasCode(codeRefused):
		return nil, fmt.Errorf("the owner's host cannot add this device: %s", failure.Text)
	case err != nil && !inviter.IsZero():
		return nil, fmt.Errorf("%w is open: the owner's host stopped responding while this device was joining; join again", ErrNoInvitation)
	case err != nil:
		return nil, fmt.Errorf("%w is open: the owner canceled the invitation, or it expired, while this device was joining; ask the owner for a new code", ErrNoInvitation)
	}
	r, err := rosterfile.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("the inviter's roster cannot be used: %w", err)
	}
	return r, nil
}

// startWithCode starts a node that accepts only peers that know a code. It copies the network settings
// from cfg, and Security, Headers and Leaf from own.
func startWithCode(ctx context.Context, cfg, own zyre.Config) (*zyre.Node, *service.Mesh, error) {
	node, err := zyre.Start(ctx, zyre.Config{
		Interface: cfg.Interface, Multicast: cfg.Multicast, BeaconPort: cfg.BeaconPort, Network: cfg.Network,
		Interval: cfg.Interval, Evasive: cfg.Evasive, Expired: cfg.Expired, Listen: cfg.Listen, Advertise: cfg.Advertise,
		Logger: cfg.Logger, Discard: true, NoReverse: cfg.NoReverse,
		Security: own.Security, Headers: own.Headers, Leaf: own.Leaf,
	})
	if err != nil {
		return nil, nil, err
	}
	mesh, err := service.Attach(node, service.Options{})
	if err != nil {
		closeNode(node)
		return nil, nil, err
	}
	return node, mesh, nil
}

// closeNode shuts down a node and its layers. The operation's result is already known, so the error is
// ignored.
func closeNode(node *zyre.Node) {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	_ = node.Shutdown(ctx)
}
