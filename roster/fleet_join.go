package roster

import (
	"context"
	"errors"
	"io/fs"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/disk/rosterfile"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/text/errtext"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// JoinFleet is like [Join] for a code of [InviteFleet]. The device becomes the member PREFIX-serial. The
// serial consists of ASCII letters, digits, - and _. If it is empty, it is derived from the device's key.
//
// Call JoinFleet at each boot until it succeeds, and then delete the code. After a power cut at any point,
// the device continues with the same key, name and slot. JoinFleet therefore also succeeds if dir already
// belongs to a member of the inviter's mesh.
func JoinFleet(ctx context.Context, dir, code, serial string, cfg zyre.Config) (zyre.Identity, error) {
	content, err := parseCode(code)
	if err != nil {
		return zyre.Identity{}, err
	}
	if len(content) == secretChars {
		return zyre.Identity{}, errtext.New("this code is for one device, whose name the owner has chosen: join without a serial", ErrCode)
	}
	if err := rosterfile.CheckSerial(serial); err != nil {
		return zyre.Identity{}, err
	}
	j := joiner{dir: rosterfile.Dir(dir), code: fleetCode{content[:secretChars], content[secretChars:]}, cfg: cfg}
	// The key is on disk before the inviter sees it, because a slot belongs to a key.
	cert, err := j.dir.Prepare()
	if errors.Is(err, fs.ErrExist) {
		return j.finish(ctx, err)
	}
	if err != nil {
		return zyre.Identity{}, err
	}
	return j.join(ctx, cert, serial)
}

// joiner holds the arguments of JoinFleet.
type joiner struct {
	dir  rosterfile.Dir
	code fleetCode
	cfg  zyre.Config
}

func (j *joiner) join(ctx context.Context, cert *curve.Cert, serial string) (zyre.Identity, error) {
	mesh, inviter, err := j.connect(ctx, cert)
	if err != nil {
		return zyre.Identity{}, err
	}
	defer closeNode(mesh.Node())
	r, err := ask(ctx, mesh, askSerial+serial, inviter)
	if err != nil {
		return zyre.Identity{}, err
	}
	if !j.code.isOwner(r.Owner) {
		return zyre.Identity{}, errors.New("the inviter's roster cannot be used: it was not signed by the owner who issued the code")
	}
	self, err := enter(j.dir, r, cert.PublicKey())
	if err == nil {
		sendConfirm(ctx, mesh, inviter)
	}
	return self, err
}

// finish repeats the steps that follow saving the roster. It returns occupied if the directory belongs
// to another mesh.
func (j *joiner) finish(ctx context.Context, occupied error) (zyre.Identity, error) {
	r, cert, err := j.dir.Open()
	if err != nil {
		return zyre.Identity{}, err
	}
	if !j.code.isOwner(r.Owner) || j.dir.IsOwner() {
		return zyre.Identity{}, occupied
	}
	if err := j.dir.FinishEnter(r); err != nil {
		return zyre.Identity{}, err
	}
	// The invitation may have ended, because the device had confirmed before it lost power.
	if mesh, inviter, err := j.connect(ctx, cert); err == nil {
		sendConfirm(ctx, mesh, inviter)
		closeNode(mesh.Node())
	}
	self, _ := r.Policy.Member(cert.PublicKey())
	return zyre.Identity(self), nil
}

// connect starts a node, and returns the key of the inviter that it has found. It ignores other holders of
// the code. The node is a leaf, so that devices that boot together do not connect to each other.
func (j *joiner) connect(ctx context.Context, cert *curve.Cert) (mesh *service.Mesh, inviter curve.Key, err error) {
	mesh, err = startNewcomer(ctx, j.cfg, zyre.Config{Leaf: true, Security: &zyre.Security{Cert: cert, Secret: j.code.secret}})
	if err != nil {
		return nil, inviter, err
	}
	node := mesh.Node()
	err = search(ctx, mesh, func() bool {
		for _, instance := range mesh.Instances(joinService) {
			peer, _ := node.Peer(instance.Peer)
			inviter = hooks.Guard(node).Key(instance.Peer)
			if j.code.isInviter(inviter, peer.Headers[inviterHeader]) {
				return true
			}
		}
		return false
	})
	if err != nil {
		closeNode(node)
		return nil, curve.Key{}, err
	}
	return mesh, inviter, nil
}
