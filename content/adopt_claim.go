package content

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

const (
	// maxClaims limits the claims in progress, each of which takes memory for every file of its tree.
	maxClaims = 8
	// maxOriginalText limits the digest and the modes of an original that a claim keeps, in bytes.
	maxOriginalText = 1 << 10
)

var errNotHandedOver = errors.New("content: the directory is waiting to be adopted, and this sender has not got it")

// A claim is a sender's evidence that a tree is a copy of its source. The names arrive in several requests.
type claim struct {
	// unnamed contains the entries that the sender has not named yet, and whether each counts toward a majority.
	unnamed       map[string]bool
	byTag         map[string]string // those that count, for mirror.Original.Excluded
	named, voters int               // the files that count: those that it has named, and all
	originals     []mirror.Original // what it has said of the entries that exist
	isOwner       bool              // the tree is its mirror already
}

type claimKey struct{ top, sender string }

func (c *claim) isProven() bool { return c.isOwner || c.voters == 0 || 2*c.named > c.voters }

// newClaim reads the tree. As in mirror.Plan.Loss, hidden files count only if there are no others: two unrelated
// repositories have much of .git in common, and two clones may have little. The same applies to what cannot be sent.
func (t mirroredTree) newClaim(ctx context.Context) (*claim, error) {
	c := &claim{unnamed: map[string]bool{}, byTag: map[string]string{}}
	var visible, hidden []string
	ownsTree := t.ownsTree(t.top)
	err := fs.WalkDir(t.senders.Root().FS(), t.top, func(name string, e fs.DirEntry, err error) error {
		key := norm.NFC.String(name) // The disk may have normalized it.
		c.unnamed[key] = false
		isLate := t.rights.c.adoptions.isLate(name)
		c.isOwner = c.isOwner || (ownsTree && !isLate && strings.HasPrefix(t.senders.Get(name).Mirror, t.mirror.Tag))
		switch isUnreadable := err != nil; {
		case isUnreadable: // It must not pass for empty.
			visible = append(visible, key+"/")
		case e.IsDir(), isLate:
		case treeentry.IsHidden(name), !t.canBeSent(name, e):
			hidden = append(hidden, key)
		default:
			visible = append(visible, key)
		}
		return ctx.Err()
	})
	if len(visible) == 0 {
		visible = hidden
	}
	for _, key := range visible {
		c.unnamed[key] = true
		c.byTag[mirror.Tag(strings.TrimPrefix(key, norm.NFC.String(t.prefix)))] = key
	}
	c.voters = len(visible)
	return c, err
}

// canBeSent reports whether a file or link is of a kind that a sender would name.
func (t mirroredTree) canBeSent(name string, e fs.DirEntry) bool {
	return e.Type().IsRegular() || (e.Type() == fs.ModeSymlink && !t.leadsOutside(name))
}

// add counts the originals of one request.
func (c *claim) add(top string, originals []mirror.Original) {
	for _, o := range originals {
		if key := c.byTag[o.Excluded]; c.unnamed[key] {
			delete(c.unnamed, key)
			c.named++
			continue
		}
		key := norm.NFC.String(path.Join(top, o.Name))
		counts, exists := c.unnamed[key]
		if !exists || !isValidOriginal(top, &o) || len(o.SHA256)+len(o.Modes) > maxOriginalText {
			continue
		}
		delete(c.unnamed, key)
		c.originals = append(c.originals, o)
		if counts && o.SHA256 != "" {
			c.named++
		}
	}
}

// weigh adds a request to the sender's claim, and hands the tree over once that is proven. It then returns the
// originals of the earlier requests. The sender learns nothing else about the tree.
func (t mirroredTree) weigh(ctx context.Context, originals []mirror.Original, isLast bool) (earlier []mirror.Original, isProven bool, err error) {
	s, key := &t.rights.c.adoptions, claimKey{t.top, t.adopter()}
	c := s.takeClaim(key)
	if c == nil {
		if c, err = t.newClaim(ctx); err != nil {
			return nil, false, err
		}
	}
	earlier = c.originals
	c.add(t.top, originals)
	switch {
	case c.isProven():
		return earlier, true, t.handOver(ctx)
	case isLast:
		t.rights.c.log.Warn("nothing was adopted, because the source lacks half of the directory's files or more: if it is the right one, move the others away",
			"directory", t.top, "sender", t.senderName(), "files", c.voters, "in_source", c.named)
		return nil, false, mirror.ErrUnrelated
	}
	s.putClaim(key, c)
	return nil, false, nil
}

// takeClaim removes a claim, and returns it or nil.
func (s *adoptions) takeClaim(key claimKey) *claim {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.claims[key]
	delete(s.claims, key)
	return c
}

func (s *adoptions) putClaim(key claimKey, c *claim) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for other := range s.claims {
		if len(s.claims) >= maxClaims {
			delete(s.claims, other) // Its sender may have to run again.
		}
	}
	s.claims[key] = c
}

// noteArrival records a new file, if its tree is waiting. Otherwise, any sender could make up a majority for itself,
// or spoil that of another.
func (s *adoptions) noteArrival(name string) {
	top, _ := topOf(name) // Without one, nothing is waiting.
	if _, isWaiting := s.get(top); isWaiting {
		s.late.Store(norm.NFC.String(name), true)
	}
}

func (s *adoptions) isLate(name string) bool {
	_, isLate := s.late.Load(norm.NFC.String(name))
	return isLate
}

// checkHandedOver returns an error if a name is in a tree that this sender's mirror has yet to adopt.
func (b *inbox) checkHandedOver(name string) error {
	trees := b.rights.trees()
	if trees == nil {
		return nil
	}
	top, _ := topOf(name + "/x") // It may be that directory itself.
	if _, isOffered := trees.offered.Load(top); !isOffered {
		return nil
	}
	if _, isDue := b.dueHandOver(top); isDue {
		return errNotHandedOver
	}
	return nil
}
