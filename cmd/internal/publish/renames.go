package publish

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxFollowedNames limits the names that one run remembers, including former ones.
const maxFollowedNames = 4 * maxPublished

var (
	errTooManyNames = errors.New("too many files have been renamed: restart publish")
	errNewFile      = errors.New("it is new, and only has the former name of a renamed file: restart publish to send it")
)

// A fate is what has become of a file in a published directory.
type fate int

const (
	present  fate = iota // it is published as followedFile.name
	arriving             // it was renamed, and the servers do not offer its content under the new name yet
	missing              // one listing has not found it, but a rename can overtake a listing
	kept                 // it cannot be followed, but may still be in the directory, so its copies stay
	deleted              // it was deleted, or has left the directory
)

// A followedFile is one file, under all the names that it has had.
type followedFile struct {
	publishedFile // its latest name
	id            fileID
	fate          fate
	wasUnlinked   bool // the system has reported that this name was removed, and not renamed
	hasRival      bool // an unknown file has appeared while this one was missing, and may be its next version
}

// renames decides which changes of a standing offer must wait because of a rename. The outbox sees a rename as a
// deletion, so each deletion waits until followRenames has explained it. It is safe for concurrent use.
type renames struct {
	mu        sync.Mutex
	files     map[string]*followedFile // guarded by mu, like all below; by each name, the file that its copies come from
	isNew     map[string]bool          // the names that only a rename has published
	parts     map[zyre.ID]string       // the rollout.PartOf each peer
	isStale   bool                     // the directories must be listed again
	isAwaited bool                     // a deletion waits for that listing
}

// defers implements hooks.ContentOptions.Defers. A receiver with a command gets no new name, because it would install
// the file again. Any other keeps its old copy until it has the new one.
func (r *renames) defers(peer zyre.ID, name string, isDeletion bool, has func(name string) bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	part, isPeer := r.parts[peer]
	if !isDeletion {
		isUnknown := (!isPeer && !peer.IsZero()) || part == rollout.Undecided
		return r.isNew[name] && (part == rollout.Runs || isUnknown)
	}
	switch f := r.files[name]; {
	case f == nil, f.fate == deleted, part == rollout.Runs: // An argument is not followed.
		return false
	case f.name == name:
		r.isAwaited = r.isAwaited || f.fate < missing // The outbox has noticed it first.
		return true
	default:
		return f.fate != present || !has(f.name)
	}
}

// isRenamed reports whether only a rename has published a name.
func (r *renames) isRenamed(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.isNew[name]
}

// isFollowed reports whether a name has ever been published.
func (r *renames) isFollowed(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.files[name] != nil
}

// markStale asks for another listing.
func (r *renames) markStale() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.isStale = true
}

// takeDue reports whether a listing is due, which the caller must then make. The last one ended idle ago, and took took.
func (r *renames) takeDue(idle, took time.Duration) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	isUrgent := r.isAwaited && idle >= max(idleCheckInterval, took)
	isRested := r.isStale && idle >= max(idleCheckInterval, listPauseFactor*took)
	if !isUrgent && !isRested {
		return false
	}
	r.isStale = false
	r.isAwaited = false
	return true
}

// noteUnlinked records the names that the system has reported as removed.
func (r *renames) noteUnlinked(names []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, name := range names {
		if f := r.files[name]; f != nil && f.name == name {
			f.wasUnlinked = true
			r.isAwaited = r.isAwaited || f.fate == kept // The report has arrived after the listings.
		}
	}
}

// isVacated reports whether only a rename has published a name, and its file has left it again. Another file with that
// name is then new. The caller must hold mu.
func (r *renames) isVacated(name string) bool {
	f := r.files[name]
	return r.isNew[name] && (f.name != name || f.fate == deleted)
}

// noteVersion records which file is about to be published under a name, or returns why it must not be.
func (r *renames) noteVersion(source publishedFile) error {
	id := identify(source.path)
	r.mu.Lock()
	defer r.mu.Unlock()
	switch f := r.files[source.name]; {
	case r.isVacated(source.name):
		return errNewFile
	case f == nil, f.name != source.name, f.fate == deleted: // The name was free, so another file has it now.
		r.files[source.name] = &followedFile{publishedFile: source, id: id}
	case id.continues(f.id):
		f.id = id
	default: // An editor has saved it, or its file was renamed and replaced.
		r.isStale = true
	}
	return nil
}

// notePeers records which peers have a command.
func (r *renames) notePeers(peers []zyre.Peer) {
	parts := make(map[zyre.ID]string, len(peers))
	for i := range peers {
		parts[peers[i].ID] = rollout.PartOf(&peers[i])
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.parts = parts
}

// A listedFile is a file that a restart would publish.
type listedFile struct {
	publishedFile
	id fileID
}

// A comparison is the result of comparing the followed files with a listing.
type comparison struct {
	moves      map[*followedFile]listedFile
	lost       map[*followedFile]followedFile // the files that have no name in the listing, each with a copy of its state
	unknown    []listedFile                   // new files, which are not sent
	hasUnknown map[*argument]bool             // the directories that have such files
}

// compare finds the followed files in a listing. arrivals are its files that the previous one lacked under their names.
func (r *renames) compare(listing map[string]listedFile, arrivals []listedFile) comparison {
	r.mu.Lock()
	defer r.mu.Unlock()
	byKey := map[fileKey][]listedFile{}
	for _, a := range arrivals {
		byKey[a.id.key] = append(byKey[a.id.key], a)
	}
	c := comparison{moves: map[*followedFile]listedFile{}, lost: map[*followedFile]followedFile{}, hasUnknown: map[*argument]bool{}}
	isExplained := map[string]bool{}
	for _, f := range r.all() {
		if now := listing[f.name]; now.id.continues(f.id) {
			f.reset(now)
			isExplained[f.name] = true
		} else if to, isMoved := f.findIn(byKey[f.id.key]); isMoved {
			c.moves[f] = to
			isExplained[to.name] = true
		} else {
			c.lost[f] = *f
		}
	}
	for _, a := range arrivals {
		switch f := r.files[a.name]; {
		case isExplained[a.name]:
		case f == nil, r.isVacated(a.name):
			c.unknown = append(c.unknown, a)
			c.hasUnknown[a.from] = true
		case f.name == a.name && c.moves[f].name == "": // An editor has saved it by replacing it.
			f.reset(a)
			delete(c.lost, f)
		default: // Its file has moved on, like a rotated log.
			r.files[a.name] = &followedFile{publishedFile: a.publishedFile, id: a.id}
		}
	}
	return c
}

// all returns each file that is not deleted, once. The caller must hold mu.
func (r *renames) all() (files []*followedFile) {
	isListed := map[*followedFile]bool{}
	for _, f := range r.files {
		if !isListed[f] && f.fate != deleted {
			isListed[f] = true
			files = append(files, f)
		}
	}
	return files
}

// reset records that a file has its name.
func (f *followedFile) reset(now listedFile) {
	*f = followedFile{publishedFile: now.publishedFile, id: now.id, fate: min(f.fate, arriving)}
}

// findIn returns the candidate that is the same file in the same published directory.
func (f *followedFile) findIn(candidates []listedFile) (to listedFile, isFound bool) {
	for _, c := range candidates {
		// A relative link can lead to another file from its new directory. That matters unless it is sent as a link.
		hasSameContent := c.target != "" || c.id.hasTargetOf(f.id)
		if c.from == f.from && c.id.is(f.id) && hasSameContent {
			return c, true
		}
	}
	return listedFile{}, false
}

// move gives a file its new name, and calls publish for that. After an error, the file is kept.
func (r *renames) move(f *followedFile, to listedFile, publish func(publishedFile) error) error {
	r.mu.Lock()
	before, replaced := *f, r.files[to.name]
	*f = followedFile{publishedFile: to.publishedFile, id: to.id, fate: arriving}
	r.files[to.name] = f // first, because publishing calls noteVersion and defers
	r.isNew[to.name] = r.isNew[to.name] || replaced == nil
	isFull := len(r.files) > maxFollowedNames
	r.mu.Unlock()
	err := errTooManyNames
	if !isFull {
		err = publish(to.publishedFile)
	}
	if err == nil {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	*f = before
	f.fate = kept
	r.files[to.name] = replaced
	if replaced == nil {
		delete(r.files, to.name)
		delete(r.isNew, to.name)
	}
	return err
}

// arrivingFiles returns the files with that fate. Only the goroutine that calls compare and move may read their names.
func (r *renames) arrivingFiles() []*followedFile {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.DeleteFunc(r.all(), func(f *followedFile) bool { return f.fate != arriving })
}

// arrive records that the servers offer a renamed file under its new name.
func (r *renames) arrive(f *followedFile) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f.fate = present
}

// lose updates the fate of a file that is under no published name, and reports whether its copies have just begun to stay.
// isInside means that it has another name in its directory.
func (r *renames) lose(f *followedFile, hasRival, isInside bool) (isNewlyKept bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	before := f.fate
	f.hasRival = f.hasRival || hasRival
	switch {
	case f.wasUnlinked:
		f.fate = deleted
	case before < missing:
		f.fate = missing
		r.isAwaited = true
	case isInside || f.hasRival:
		f.fate = kept
	default:
		f.fate = deleted
	}
	return f.fate == kept && before != kept && r.files[f.name] == f
}
