package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// This file stores the files of a plan: from the copy's own content where it can, and otherwise from the source.

const (
	// maxPinned limits the copies that are kept open because the plan both reads and replaces them.
	maxPinned = 512
	// A file is fetched in pieces from minPieces bytes on, or from minDelta if the copy has an older version.
	minPieces = 4 << 20
	minDelta  = 128 << 10
	// These limit the concurrent downloads of each kind. All receivers ask in the same order, so they can share pieces.
	maxLarge  = 2
	maxDeltas = 8
)

// store performs Plan.Clear and Plan.Put. An error means that the source is unreachable.
func (a *applier) store(ctx context.Context) error {
	news := Report{Has: a.summary.Had}
	for _, put := range a.plan.Put {
		if put.From == "" {
			news.Needs += put.Size
			continue
		}
		news.Reuses++
		a.readers[put.From]++
		a.isReused[put.Digest] = true
	}
	a.Report(news)
	defer a.keepReporting()()
	a.dropPartials(ctx)
	todo := a.reuse(ctx, a.plan.Put, false)
	for _, r := range a.plan.Clear {
		a.pin(r.Name)
	}
	a.remove(ctx, a.plan.Clear)
	if err := a.fetch(ctx, a.reuse(ctx, todo, true)); err != nil || len(a.again) == 0 {
		return err
	}
	todo = a.again
	a.again = nil
	a.isLastTry = true
	slices.SortFunc(todo, byName)
	a.makeRoom(ctx, todo)
	return a.fetch(ctx, a.reuse(ctx, todo, true))
}

// dropPartials removes what interrupted runs have written of files that the source no longer has.
func (a *applier) dropPartials(ctx context.Context) {
	partials, _ := a.Tree.Store.Partials(ctx) // It fails only after Close.
	for _, p := range partials {
		name, isInTree := tree.Below(a.Tree.Top, p.Entry.Path)
		if isInTree && a.feeder.IsOwner && a.Listing.Get(name) == nil && !a.policy.Ignores(name, false) {
			a.Tree.Store.DropPart(p.Entry.Path)
		}
	}
}

// makeRoom deletes files early, for the puts that need their room or their names: those that the source lacks, and
// those that the puts replace and whose content has moved. The ones that have yet to be read follow one by one.
func (a *applier) makeRoom(ctx context.Context, puts []tree.Put) {
	a.spent = map[string]tree.Removal{}
	for _, r := range a.plan.Delete {
		a.spent[r.Name] = r
	}
	for _, put := range puts {
		if _, hasMoved := a.readers[put.Name]; hasMoved && !put.NeedsClear {
			a.spent[put.Name] = tree.Removal{Local: put.Old, Action: tree.Delete}
		}
	}
	isKept := func(r tree.Removal) bool { return r.Kind == tree.Dir || a.readers[r.Name] > 0 }
	a.remove(ctx, slices.DeleteFunc(slices.Collect(maps.Values(a.spent)), isKept))
}

func byName(a, b tree.Put) int { return strings.Compare(a.Name, b.Name) }

// pin opens a copy that is about to lose its name, if a put has yet to read it.
func (a *applier) pin(name string) {
	if a.readers[name] > 0 && a.pinned[name] == nil && len(a.pinned) < maxPinned {
		a.pinned[name], _ = a.Tree.Receipts.Open(a.Tree.Name(name)) // Otherwise, its content is fetched.
	}
}

func (a *applier) unpin() {
	for _, file := range a.pinned {
		_ = file.Close() // It was only read, and may be nil.
	}
}

// reuse stores the files whose content the copy has, and returns the others. It replaces a copy only after those
// that read it, unless they form a cycle, as swapped names do.
func (a *applier) reuse(ctx context.Context, puts []tree.Put, isCleared bool) (rest []tree.Put) {
	waiting := map[string]tree.Put{}
	var ready []tree.Put
	for _, put := range puts {
		switch {
		case put.From == "" || (put.NeedsClear && !isCleared):
			rest = append(rest, put)
		case a.readers[put.Name] > 0 && !put.NeedsClear:
			waiting[put.Name] = put
		default:
			ready = append(ready, put)
		}
	}
	release := func(name string) {
		if put, isWaiting := waiting[name]; isWaiting {
			ready = append(ready, put)
			delete(waiting, name)
		}
	}
	for ctx.Err() == nil {
		if len(ready) == 0 && isCleared && len(a.again) == 0 {
			for _, name := range a.cycles(waiting) {
				a.pin(name)
				delete(a.spent, name) // It is replaced before it is read.
				release(name)
			}
		}
		if len(ready) == 0 {
			break
		}
		wave := ready
		ready = nil
		filestore.Each(ctx, wave, a.writers(), func(put tree.Put) {
			isUsable := a.copy(ctx, put)
			a.mu.Lock()
			defer a.mu.Unlock()
			if a.readers[put.From] == 0 {
				release(put.From)
			}
			if !isUsable {
				put.From = ""
				rest = append(rest, put)
			}
		})
	}
	return slices.AppendSeq(rest, maps.Values(waiting))
}

// cycles returns one name from each of some cycles of puts that wait only for each other.
func (a *applier) cycles(waiting map[string]tree.Put) (names []string) {
	isSeen := map[string]bool{}
	for start := range waiting {
		for name := start; !isSeen[name] && a.readers[name] == 1; name = waiting[name].From {
			isSeen[name] = true
			if waiting[name].From == start {
				names = append(names, start)
			}
		}
		if len(names) == a.writers() {
			break
		}
	}
	return names
}

// writers returns how many files may be written concurrently. A nearly full disk has room for one at a time.
func (a *applier) writers() int {
	if a.isLastTry {
		return 1
	}
	return maxWrites
}

// copy stores a file from the copy that has its content, and reports whether that copy was usable.
func (a *applier) copy(ctx context.Context, put tree.Put) (isUsable bool) {
	a.mu.Lock()
	file := a.pinned[put.From]
	a.mu.Unlock()
	content, release := a.openCopy(put.From, file, put.Entry)
	commit, err := a.write(ctx, put, 0, content)
	if release(); err == nil {
		err = commit()
	}
	r, isSpent := a.spent[put.From]
	// If a large file does not fit twice, it is fetched again, before another can take its room.
	if isSpent && file == nil && put.Size >= minPieces && errors.Is(err, filemq.ErrFull) && a.readers[put.From] == 1 {
		a.readers[put.From] = 0
		a.removeOne(ctx, r)
		put.From = ""
		a.end(put.Entry, a.fetch(ctx, []tree.Put{put}))
		return true
	}
	isUsable = !errors.Is(err, filemq.ErrContent) && !errors.Is(err, filemq.ErrChanged)
	if isUsable {
		a.finish(put, put.Size, err)
	}
	if isUsable && err != nil {
		return true // It still needs that copy.
	}
	a.mu.Lock()
	a.readers[put.From]--
	isFree := a.readers[put.From] == 0
	if isFree && file != nil {
		delete(a.pinned, put.From)
		_ = file.Close() // It was only read.
	}
	a.mu.Unlock()
	if isSpent && isFree && isUsable {
		a.removeOne(ctx, r)
	}
	return isUsable
}

// openCopy returns the content of one of the sender's copies. file is that copy if it is pinned.
func (a *applier) openCopy(name string, file *os.File, e *tree.Entry) (_ io.Reader, release func()) {
	full := a.Tree.Name(name)
	if e.IsLink() {
		target, _ := a.Tree.Receipts.Root().Readlink(filepath.FromSlash(full)) // The commit verifies it.
		return strings.NewReader(filepath.ToSlash(target)), func() {}
	}
	if file != nil {
		return io.NewSectionReader(file, 0, e.Size), func() {}
	}
	file, err := a.Tree.Receipts.Open(full)
	if err != nil {
		return strings.NewReader(""), func() {} // It counts as changed.
	}
	return io.NewSectionReader(file, 0, e.Size), func() { _ = file.Close() } // It was only read.
}

// fetch stores the files whose content must come from the source, and the empty directories.
func (a *applier) fetch(ctx context.Context, puts []tree.Put) error {
	slices.SortFunc(puts, byName)
	var small, deltas, large []tree.Put
	for _, put := range puts {
		switch isUpdate := put.Old != nil && put.Old.Kind == tree.File; {
		case put.From != "" || (a.readers[put.Name] > 0 && !put.NeedsClear):
			a.finish(put, 0, errNeeded)
		case put.Kind == tree.Dir:
			a.finish(put, 0, a.Tree.Keeper.SetModes(ctx, a.entry(put.Entry)))
		case a.Port == 0 || a.isAppended(put):
			small = append(small, put)
		case put.Size >= minPieces:
			large = append(large, put)
		case put.Size >= minDelta && isUpdate:
			deltas = append(deltas, put)
		default:
			small = append(small, put)
		}
	}
	if err := a.stream(ctx, small); err != nil {
		return err
	}
	var whole []tree.Put
	inPieces := func(put tree.Put) {
		want := a.entry(put.Entry)
		had, err := a.Tree.Keeper.Fetch(ctx, want, func(at int64) { a.noteProgress(&want, at) })
		if !errors.Is(err, filemq.ErrPieces) {
			a.finish(put, had, err)
			return
		}
		a.mu.Lock()
		defer a.mu.Unlock()
		whole = append(whole, put)
	}
	filestore.Each(ctx, deltas, min(maxDeltas, a.writers()), inPieces)
	filestore.Each(ctx, large, min(maxLarge, a.writers()), inPieces)
	if err := ctx.Err(); err != nil {
		return err
	}
	return a.stream(ctx, whole)
}

var errNeeded = fmt.Errorf("another file needs the content that it would replace, and could not be stored: %w", fs.ErrExist)

// isAppended reports whether a put may only continue the present copy.
func (a *applier) isAppended(put tree.Put) bool {
	return put.Kind == tree.Growing && a.policy.Growth == tree.Appended && put.Old != nil && put.Old.Kind == tree.File
}

// stream requests files from the origin, and stores them.
func (a *applier) stream(ctx context.Context, puts []tree.Put) error {
	if len(puts) == 0 {
		return nil
	}
	partials, _ := a.Tree.Store.Partials(ctx) // It fails only after Close.
	wants := make([]Want, len(puts))
	begun := map[string]filemq.Begun{}
	for _, p := range partials {
		begun[p.Entry.Path] = p
	}
	for i, put := range puts {
		wants[i].Entry = put.Entry
		if p := begun[a.Tree.Name(put.Name)]; a.isAppended(put) {
			wants[i].Offset = put.Old.Size
		} else if p.Entry.SHA256 == put.Digest {
			wants[i].Offset = filemq.Within(p.Have, 0)
		}
	}
	commits := make(chan func())
	var workers sync.WaitGroup
	defer workers.Wait()
	defer close(commits)
	for range min(a.writers(), len(puts)) { // A new goroutine for each file would have to grow its stack.
		workers.Go(func() {
			for commit := range commits {
				commit()
			}
		})
	}
	return a.Origin(ctx, wants, func(i int, content io.Reader) {
		put, offset := puts[i], wants[i].Offset
		if a.isAppended(put) { // The digest shows whether the copy is a prefix.
			old, release := a.openCopy(put.Name, nil, &put.Old.Entry)
			defer release()
			content = io.MultiReader(old, content)
			offset = 0
		}
		commit, err := a.write(ctx, put, offset, content)
		if err != nil {
			a.finish(put, 0, err)
			return
		}
		commits <- func() { a.finish(put, wants[i].Offset, commit()) }
	})
}

var buffers = sync.Pool{New: func() any { return new([chunkSize]byte) }}

// write writes the content of a file from offset on. After an error, what has been written can be resumed.
func (a *applier) write(ctx context.Context, put tree.Put, offset int64, content io.Reader) (commit func() error, err error) {
	want := a.entry(put.Entry)
	part, err := a.Tree.Keeper.Create(ctx, want)
	if err != nil {
		return nil, err
	}
	buffer := buffers.Get().(*[chunkSize]byte)
	defer buffers.Put(buffer)
	for err == nil && offset < want.Size {
		chunk := buffer[:min(chunkSize, want.Size-offset)]
		if _, err = io.ReadFull(content, chunk); err == io.EOF || err == io.ErrUnexpectedEOF {
			err = filemq.ErrChanged
		} else if err == nil {
			_, err = part.WriteAt(chunk, offset)
		}
		if offset += int64(len(chunk)); offset < want.Size {
			a.noteProgress(&want, offset)
		}
		err = cmp.Or(err, ctx.Err())
	}
	// What is cheap to write again must not keep room from the next file.
	if isCheap := put.From != "" || put.Size < minPieces; errors.Is(err, filemq.ErrChanged) || (isCheap && errors.Is(err, filemq.ErrFull)) {
		return nil, cmp.Or(err, part.Discard())
	}
	if err != nil {
		return nil, cmp.Or(err, part.Close())
	}
	return func() error {
		_, err := part.Commit(context.WithoutCancel(ctx), want)
		return err
	}, nil
}

// progressInterval is the shortest time between two events about progress.
const progressInterval = 100 * time.Millisecond

func (a *applier) noteProgress(e *filemq.Entry, at int64) {
	a.mu.Lock()
	isDue := time.Since(a.progressed) >= progressInterval
	if isDue {
		a.progressed = time.Now()
	}
	a.mu.Unlock()
	if isDue {
		a.Tree.Keeper.Notify(filemq.Event{Kind: filemq.Progress, Entry: *e, Offset: at})
	}
}

// finish records the result of a put. had is how many of its bytes the copy had.
func (a *applier) finish(put tree.Put, had int64, err error) {
	a.mu.Lock()
	mayRetry := !a.isLastTry && (errors.Is(err, filemq.ErrFull) || errors.Is(err, fs.ErrExist))
	switch {
	case mayRetry:
		a.again = append(a.again, put)
	case err != nil:
	case put.Kind == tree.Dir:
		a.created = append(a.created, put.Name)
	case put.From != "":
		a.summary.Had++
	default:
		a.summary.Sent++
		a.results = append(a.results, Result{Name: put.Name, Outcome: Stored, Had: had})
	}
	a.mu.Unlock()
	switch {
	case mayRetry:
	case err != nil:
		if a.end(put.Entry, err); put.Old != nil {
			a.hold(put.Name)
		}
	case put.Kind != tree.Dir:
		a.Tree.Keeper.Notify(filemq.Event{Kind: filemq.Delivered, Entry: a.Tree.Entry(put.Entry, nil), Offset: had})
	}
}
