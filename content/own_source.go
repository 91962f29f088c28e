package content

import (
	"path"
	"path/filepath"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// A receiver on a publisher's own host may have the source of a mirror in its inbox. It then has every file by
// definition, and must change nothing there.

// senderTrees is what an inbox knows about the trees of a connected mirrorSender.
type senderTrees struct {
	sources     sync.Map    // the set of those that are its source
	offered     sync.Map    // the set of those that it has been invited to adopt
	hasIdentity atomic.Bool // it identifies its sources, which release 0.9.0 does not
}

// trees returns the sender's trees, or nil before its first request for a mirror.
func (r *rights) trees() *senderTrees {
	value, _ := r.c.mirrorTrees.Load(mirrorSender{r.peer.ID, r.key})
	trees, _ := value.(*senderTrees)
	return trees
}

func (r *rights) makeTrees() *senderTrees {
	r.c.forgetAbsent(&r.c.mirrorTrees)
	value, _ := r.c.mirrorTrees.LoadOrStore(mirrorSender{r.peer.ID, r.key}, new(senderTrees))
	return value.(*senderTrees)
}

// isInSource reports whether a name is in a directory that the sender publishes from.
func (r *rights) isInSource(name string) bool {
	trees := r.trees()
	for ; trees != nil && name != "." && name != "/"; name = path.Dir(name) {
		if _, isSource := trees.sources.Load(name); isSource {
			return true
		}
	}
	return false
}

func (t mirroredTree) IsSource(identity string) bool {
	trees := t.rights.makeTrees()
	trees.hasIdentity.Store(true)
	// The directory may be a link to the source.
	isSource := identity != "" && t.mayPublish() && identity == disk.Identity(filepath.Join(t.rights.c.opt.Inbox, t.top))
	if isSource {
		trees.sources.Store(t.top, true)
	} else {
		trees.sources.Delete(t.top)
	}
	return isSource
}
