package content

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/content/internal/pieces"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
)

const (
	// maxIncoming limits the concurrent downloads of large files from one sender.
	maxIncoming = 2
	// maxUpdates limits the concurrent delta updates of smaller files, which have their own limit so
	// that they do not wait behind large files.
	maxUpdates = 8
)

// incomingFiles tracks the files being downloaded in pieces. A download continues after its sender has
// left, because other peers may have the rest.
type incomingFiles struct {
	host  *pieces.Host
	store *filestore.Store // the inbox; set when that is opened
	ctx   context.Context
	stop  context.CancelFunc
	work  sync.WaitGroup

	mu    sync.Mutex
	files map[string]*incomingFile // guarded by mu; by name in the inbox
}

// incomingFile is a file being downloaded in pieces.
type incomingFile struct {
	in      *inbox
	name    string             // its name in the whole inbox
	id      filemq.SHA256      // identifies the file in requests: its SHA-256, or an early file's id
	digest  chan filemq.SHA256 // receives an early file's SHA-256; nil for other files
	known   chan struct{}      // closed once the SHA-256 has been sent on digest
	ctx     context.Context
	stop    context.CancelCauseFunc
	started chan struct{} // closed when get is set, or will never be
	ended   chan struct{}

	isSuperseded atomic.Bool // another sender has published the name since

	trustsChunks bool // see pieces.Job.TrustsChunks
	hasOld       bool // an old version was opened; set before started is closed

	get          *pieces.Get  // set before started is closed; nil after an error
	entry        filemq.Entry // set before ended is closed, like resumedBytes and err
	resumedBytes int64        // bytes that were already present
	err          error

	mu       sync.Mutex
	want     filemq.Entry // guarded by mu
	early    bool         // guarded by mu; want.SHA256 is only an id
	waiting  int          // guarded by mu; number of callers of await
	progress func(int64)  // guarded by mu; the function of the last caller
	done     bool         // guarded by mu
}

// errNotWanted cancels a download that was superseded, or whose group the node has left.
var errNotWanted = errors.New("content: the file is no longer needed")

func newIncomingFiles(host *pieces.Host) *incomingFiles {
	c := &incomingFiles{host: host, files: map[string]*incomingFile{}}
	c.ctx, c.stop = context.WithCancel(context.Background())
	return c
}

// close stops all downloads, and keeps the partial files.
func (c *incomingFiles) close() {
	c.stop()
	c.work.Wait()
}

// An attempt is a way to start a download.
type attempt uint8

const (
	usualAttempt   attempt = iota
	earlyAttempt           // the SHA-256 is only an id
	carefulAttempt         // each piece that is copied from the old version is verified
)

// find returns the incoming file with that name, and starts one if there is none.
func (c *incomingFiles) find(in *inbox, name string, want *filemq.Entry, from filemq.Origin, kind attempt) (a *incomingFile, news bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if a = c.files[name]; a != nil {
		return a, false
	}
	early := kind == earlyAttempt
	a = &incomingFile{in: in, name: name, want: *want, early: early, id: want.SHA256, started: make(chan struct{}), ended: make(chan struct{})}
	a.trustsChunks = kind != carefulAttempt
	if early {
		a.digest = make(chan filemq.SHA256, 1)
		a.known = make(chan struct{})
	}
	a.ctx, a.stop = context.WithCancelCause(c.ctx)
	c.files[name] = a
	in.rights.c.recheckSoon()
	c.work.Go(func() { c.run(a, from) })
	return a, true
}

// run receives a file.
func (c *incomingFiles) run(a *incomingFile, from filemq.Origin) {
	err := a.arrive(c.host, from)
	a.stop(nil)
	a.mu.Lock()
	a.err = err
	a.done = true
	alone := a.waiting == 0
	a.mu.Unlock()
	if a.get == nil {
		close(a.started)
	}
	if alone && c.ctx.Err() == nil {
		a.notifyEnd() // before the next version can start, to keep the events in order
	}
	c.mu.Lock()
	delete(c.files, a.name)
	c.mu.Unlock()
	close(a.ended)
}

func (a *incomingFile) arrive(host *pieces.Host, from filemq.Origin) error {
	slots := a.in.slots
	if a.wanted().Size < minSizeForPieces {
		slots = a.in.updateSlots
	}
	select {
	case slots <- struct{}{}:
	case <-a.ctx.Done():
		return context.Cause(a.ctx)
	}
	defer func() { <-slots }()
	if err := a.in.rights.identify(a.ctx); err != nil {
		return err
	}
	want := a.wanted()
	if a.in.has(a.ctx, a.name, &want) {
		a.entry = want
		a.resumedBytes = want.Size
		return a.in.SetModes(a.ctx, want)
	}
	if a.digest != nil {
		want.SHA256 = filemq.SHA256{} // the partial file is verified once the digest is known
	}
	part, err := a.in.create(a.ctx, want, false, a.in.Store.Resume)
	if err != nil {
		return err
	}
	want.SHA256 = a.id
	publisher, _ := a.in.rights.c.node.Peer(a.in.rights.peer.ID) // It may have left.
	get := host.Get(pieces.Job{
		Name: a.name, Want: want, Digest: a.digest, Part: part, Progress: a.reportProgress,
		TrustsChunks: a.trustsChunks, IsPrivate: a.in.isPrivate, RoundTrip: publisher.RTT,
		Old: func() (filemq.Content, error) {
			old, err := a.in.openOld(a.ctx, a.name)
			a.hasOld = err == nil
			return old, err
		},
		Commit: func() (err error) {
			a.entry, err = part.Commit(a.ctx, a.wanted())
			if err == nil && !a.in.isPrivate {
				a.in.rights.c.passedOn.Store(a.name, a.entry.SHA256)
			}
			return err
		},
	})
	if err = get.Ask(a.ctx, from); err == nil {
		a.get = get
		close(a.started)
		err = get.Run(a.ctx)
		a.resumedBytes = get.Had()
	}
	switch {
	case err == nil:
		return nil
	case errors.Is(context.Cause(a.ctx), filemq.ErrRetracted):
		return errors.Join(err, part.Discard())
	}
	return errors.Join(err, part.Close())
}

func (a *incomingFile) wanted() filemq.Entry {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.want
}

// reportProgress reports how many bytes have arrived.
func (a *incomingFile) reportProgress(received int64) {
	a.mu.Lock()
	progress := a.progress
	a.mu.Unlock()
	if progress != nil {
		progress(received)
	}
}

// notifyEnd reports the result of a download whose sender has left.
func (a *incomingFile) notifyEnd() {
	ev := filemq.Event{Kind: filemq.Delivered, Path: "/" + a.name, Entry: a.entry}
	if a.err != nil {
		if a.isEarly() || errors.Is(context.Cause(a.ctx), errNotWanted) || errors.Is(context.Cause(a.ctx), filemq.ErrRetracted) {
			return
		}
		ev.Kind = filemq.Failed
		ev.Entry = a.wanted()
		ev.Reason = a.err.Error()
		ev.Err = a.err
	}
	a.in.notify(ev)
}

// await waits for the result. If ctx ends, the download continues, unless the file was retracted.
func (a *incomingFile) await(ctx context.Context, progress func(int64)) (got filemq.Entry, had int64, err error) {
	a.mu.Lock()
	a.waiting++
	a.progress = progress
	a.mu.Unlock()
	a.isSuperseded.Store(false)
	select {
	case <-a.ended:
	case <-ctx.Done():
		if errors.Is(context.Cause(ctx), filemq.ErrRetracted) {
			a.stop(filemq.ErrRetracted)
			<-a.ended
		}
		a.mu.Lock()
		over := a.done
		a.waiting--
		if a.waiting == 0 {
			a.progress = nil
		}
		a.mu.Unlock()
		if !over {
			return got, 0, context.Cause(ctx)
		}
		<-a.ended
	}
	return a.entry, a.resumedBytes, a.err
}

// stopUnwanted stops the downloads for groups that are not in joined, those whose senders have lost the permission,
// and the superseded ones whose publishers have since left.
func (c *incomingFiles) stopUnwanted(joined []string) {
	for _, a := range c.all() {
		groupDir := strings.TrimSuffix(a.in.groupDir, "/")
		switch refusal := a.in.rights.check(a.name); {
		case isGroupName(groupDir) && !slices.Contains(joined, groupDir):
			a.stop(errNotWanted)
		case refusal != nil:
			a.stop(refusal)
		case a.isSuperseded.Load() && a.isAbandoned():
			a.stop(errNotWanted)
		}
	}
}
