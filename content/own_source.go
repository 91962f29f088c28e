package content

import (
	"errors"
	"path"
	"path/filepath"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
)

// A receiver on a publisher's own host may have the source of a mirror in its inbox. It then has every file by
// definition, and must change nothing there.

// senderTrees is what an inbox knows about the trees of a connected mirrorSender.
type senderTrees struct {
	owner   fairshare.Owner
	sources sync.Map // the set of those that are its source
	offered sync.Map // the set of those that it has been invited to adopt
	modes   announcedModes
}

// trees returns the sender's trees, or nil before its first request for a mirror.
func (r *rights) trees() *senderTrees {
	value, _ := r.c.mirrorTrees.Load(mirrorSender{r.peer.ID, r.key})
	trees, _ := value.(*senderTrees)
	return trees
}

func (r *rights) makeTrees() *senderTrees {
	r.c.forgetAbsent(&r.c.mirrorTrees)
	trees := &senderTrees{owner: fairshare.OwnerAt(r.key, r.peer.Endpoint)}
	value, _ := r.c.mirrorTrees.LoadOrStore(mirrorSender{r.peer.ID, r.key}, trees)
	return value.(*senderTrees)
}

// isInSource reports whether a name is in a directory that the sender publishes from, and the rules allow it.
func (r *rights) isInSource(name string) bool {
	trees := r.trees()
	for dir := name; trees != nil && dir != "." && dir != "/"; dir = path.Dir(dir) {
		if _, isSource := trees.sources.Load(dir); isSource {
			err := r.refusal(name)
			return err == nil || errors.Is(err, errForeignTree)
		}
	}
	return false
}

func (t mirroredTree) IsSource(identity string, isTrial bool) (bool, error) {
	trees := t.rights.makeTrees()
	// The directory may be a link to the source.
	own := disk.Identity(filepath.Join(t.rights.c.opt.Inbox, t.top), t.rights.key.String())
	isSource := identity != "" && t.mayPublish() && identity == own
	if !isSource {
		trees.sources.Delete(t.top)
	}
	if !isSource || isTrial {
		return isSource, nil
	}
	if err := t.withdrawFromAdoption(); err != nil || t.ask != nil { // Nothing counts as delivered without the user's consent.
		return false, err
	}
	trees.sources.Store(t.top, true)
	return true, nil
}

// withdrawFromAdoption keeps the holders of its copies from adopting a source.
func (t mirroredTree) withdrawFromAdoption() error {
	s := &t.rights.c.adoptions
	s.handingOver.Lock()
	defer s.handingOver.Unlock()
	if _, isWaiting := s.get(t.top); !isWaiting {
		return nil
	}
	return s.save(adoption{Name: t.top, Sender: t.adopter(), IsRequested: true, IsFinished: true})
}
