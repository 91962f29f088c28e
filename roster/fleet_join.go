package roster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/defaultlog"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// JoinFleet is like [Join] for a code of [InviteFleet]. The device becomes the member PREFIX-serial. The
// serial consists of ASCII letters, digits, - and _. If it is empty, it is derived from the device's key.
//
// Call JoinFleet at each boot until it succeeds, and then delete the code. After a power cut at any point,
// the device continues with the same name and slot. A new key is saved only once the inviter has been found,
// so an image that was booted without one can still be copied. With cfg.Listen, the key is saved first,
// because the owner needs it to dial the device.
//
// If dir already belongs to a member of the inviter's mesh, a serial that is not empty must be that member's.
// Otherwise, the error matches fs.ErrExist. JoinFleet then succeeds if the inviter confirms the key and serial.
// If no inviter is reachable, it logs a warning to cfg.Logger, and also succeeds.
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
	j := joiner{dir: rosterfile.Dir(dir), code: fleetCode{content[:secretChars], content[secretChars:]}, serial: serial, cfg: cfg}
	err = j.dir.CheckVacant()
	if errors.Is(err, fs.ErrExist) {
		return j.finish(ctx, err)
	}
	if err != nil {
		return zyre.Identity{}, err
	}
	return j.join(ctx)
}

// joiner holds the arguments of JoinFleet.
type joiner struct {
	dir    rosterfile.Dir
	code   fleetCode
	serial string
	cfg    zyre.Config
}

// join joins with a vacant directory.
func (j *joiner) join(ctx context.Context) (zyre.Identity, error) {
	hadKey := !j.dir.PreparedKey().IsZero()
	newKey := curve.Generate
	if hadKey || j.cfg.Listen != "" {
		newKey = j.dir.Prepare
	}
	cert, err := newKey()
	if err != nil {
		return zyre.Identity{}, err
	}
	mesh, inviter, err := j.connect(ctx, cert)
	if err != nil {
		return zyre.Identity{}, err
	}
	defer closeNode(mesh.Node())
	// The key is on disk before it asks, because a slot belongs to a key.
	saved, err := j.dir.PrepareWith(cert)
	if err != nil {
		return zyre.Identity{}, err
	}
	if saved.PublicKey() != cert.PublicKey() {
		return zyre.Identity{}, fmt.Errorf("another program has saved a key in %s meanwhile: join again", j.dir)
	}
	r, self, err := j.ask(ctx, mesh, inviter, j.serial)
	if err != nil {
		return zyre.Identity{}, err
	}
	if j.serial != "" {
		if err := j.dir.SaveSerial(cert, j.serial); err != nil {
			return zyre.Identity{}, err
		}
	}
	if _, err := enter(j.dir, r, self.Key); err != nil {
		return zyre.Identity{}, err
	}
	sendConfirm(ctx, mesh, inviter)
	if hadKey && j.serial == "" { // without a serial, the inviter cannot distinguish copies
		j.warn("joined with a key that an earlier run has saved: if it was copied from an image, all copies are one member")
	}
	return self, nil
}

// ask requests the roster with serial, and checks that it lists this device with j.serial.
func (j *joiner) ask(ctx context.Context, mesh *service.Mesh, inviter curve.Key, serial string) (*rosterfile.Roster, zyre.Identity, error) {
	r, err := ask(ctx, mesh, askSerial+serial, inviter)
	if err != nil {
		return nil, zyre.Identity{}, err
	}
	self, listed := r.Policy.Member(hooks.Guard(mesh.Node()).Self().Key)
	switch {
	case !j.code.isOwner(r.Owner):
		err = errors.New("the inviter's roster cannot be used: it was not signed by the owner who issued the code")
	case !listed:
		err = errRemoved
	case !j.fits(self.Name):
		err = errors.New(j.describeCopy(self.Name))
	}
	return r, zyre.Identity(self), err
}

// fits reports whether name can be PREFIX-SERIAL. Every name fits if no serial was requested.
func (j *joiner) fits(name string) bool {
	return j.serial == "" || strings.HasSuffix(access.Fold(name), access.Fold("-"+j.serial))
}

func (j *joiner) describeCopy(name string) string {
	return fmt.Sprintf("the key in %s belongs to the member %q, whose serial is not %q: "+
		"if the directory was copied from an image, delete it, and join again", j.dir, name, j.serial)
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
	saved, _ := r.Policy.Member(cert.PublicKey())
	// If no serial was recorded, the name is the only evidence.
	serial := cmp.Or(j.dir.Serial(), j.serial, saved.Name[strings.LastIndex(saved.Name, "-")+1:])
	if !j.fits(saved.Name) || !strings.EqualFold(serial, cmp.Or(j.serial, serial)) {
		return zyre.Identity{}, errtext.New(j.describeCopy(saved.Name), fs.ErrExist)
	}
	if err := j.dir.FinishEnter(r); err != nil {
		return zyre.Identity{}, err
	}
	mesh, inviter, err := j.connect(ctx, cert)
	// The invitation may have ended, because the device had confirmed before it lost power.
	if errors.Is(err, ErrNoInvitation) && ctx.Err() == nil {
		j.warn("no inviter is reachable, so nothing was confirmed: the saved key and roster show that this device has already joined")
		return zyre.Identity(saved), nil
	}
	if err != nil {
		return zyre.Identity{}, err
	}
	defer closeNode(mesh.Node())
	_, self, err := j.ask(ctx, mesh, inviter, serial)
	if err != nil {
		return zyre.Identity{}, err
	}
	sendConfirm(ctx, mesh, inviter)
	return self, nil
}

func (j *joiner) warn(text string) {
	defaultlog.Or(j.cfg.Logger).Warn(text, "directory", string(j.dir))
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
