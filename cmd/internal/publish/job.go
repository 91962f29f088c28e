package publish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// Options configures a Job.
type Options struct {
	As          string              // name of the file or directory at the receivers; empty keeps the name
	Label       string              // names the version for people
	HasLabel    bool                // Label is from --label, even if it is empty
	Groups      []string            // groups to publish to; empty means all peers
	Stay        bool                // keep publishing changes until the context is done
	Force       bool                // replace the copies of other senders and sources; with Stay, also publish unchanged content anew
	Role        string              // if not empty, publish only to the members with this role, and expect them all
	Wait        time.Duration       // how long to wait for the first receiver, and for expected ones
	Expect      []string            // names and roles of the devices that must confirm the files
	To          string              // name or ID of the receiver of RunTo
	ToTimeout   time.Duration       // how long RunTo waits for that receiver; may be forever
	Archive     bool                // also send hidden files, backups and links
	Mirror      bool                // also delete the copies that the source lacks; needs Archive
	Check       bool                // with Mirror, change nothing
	FollowLinks bool                // send the files to which links lead outside the directories
	Exclude     transfer.Exclusions // applies inside each directory
	Secrets     secrets.Set         // never published, like all stored secrets
	Stderr      io.Writer           // receives warnings and the list of omitted files
	Logger      *slog.Logger        // may be nil

	Batch       int  // how many expected devices are updated at a time; 0 means no limit
	MaxFailures int  // with Batch, how many may fail before the roll-out stops
	Reinstall   bool // the expected devices run their commands again, even where those have succeeded
	Resumes     bool // see rollout.ErrResume
}

// Job is one run of "zyre publish". It is not safe for concurrent use.
type Job struct {
	Options
	trees      []*mirrorTree // with Mirror, in place of files
	mirrored   atomic.Int64  // the files in them
	deleted    int           // copies, at all receivers
	files      []publishedFile
	size       int64 // total bytes of all published files
	left       omissions
	links      keptLinks
	admitted   admissions
	dirs       listedDirs
	follower   follower         // used only with Stay
	isLister   bool             // it only lists directories again, for a follower
	held       []content.Event  // see holdEvents
	workDir    string           // see absolute
	ignoreFile string           // the first .gitignore in a published directory
	tracker    *rollout.Tracker // nil in RunTo
	node       *zyre.Node       // set by Run, RunTo and RunMirror
	awaited    awaited
	content    *content.Content // set by withPublisher
	results    verdict.Wait     // for the receivers to store the files
	sources    sources
	isChanging map[string]bool // the names that noteChanging has reported
	hasStopped bool            // see reportStop
	stall      *pathmtu.Stall
	unselected int // how many receivers listUnselected has named
}

// NewJob collects the files and directories that args name.
func NewJob(args []string, opt Options) (*Job, error) {
	p := &Job{Options: opt}
	if len(p.Groups) == 0 {
		p.Groups = []string{""}
	}
	p.Exclude.WarnWith(func(text string) { lookup.Warn(p.Stderr, text) })
	if err := p.collectFiles(args); err != nil {
		p.left.report(p.Stderr, p.Logger)
		return nil, err
	}
	return p, nil
}

// Omitted returns an error if files were skipped that the user expects to be sent, such as
// unreadable ones. Call it after Run or RunTo.
func (p *Job) Omitted() error { return p.left.failure() }

// Run publishes the files on m, and returns when all receivers have them. With Options.Stay, it
// runs until ctx is done. It consumes the events of the node.
func (p *Job) Run(ctx context.Context, m *service.Mesh, mtu *pathmtu.Watch, out *transfer.Printer) (err error) {
	node := m.Node()
	p.node = node
	plan := rollout.Plan{
		Expect: p.Expect, Role: p.Role, Wait: p.Wait, Stay: p.Stay, Logger: p.Logger, Batch: p.Batch, MaxFailures: p.MaxFailures,
		Reinstall: p.Reinstall, IsRenamed: p.follower.isRenamed,
	}
	p.tracker, err = rollout.NewTracker(ctx, m, plan)
	if err != nil {
		return err
	}
	opt := p.contentOptions(node)
	p.tracker.Watch(&opt)
	if p.Stay {
		p.startFollowing(&opt)
		defer p.follower.unlinks.close()
	}
	return p.withPublisher(ctx, m, opt, out, func(ctx context.Context, publisher *rollout.Publisher, events <-chan content.Event) error {
		c := p.content
		stopHolding := p.holdEvents(events)
		err := p.publish(c, p.Stderr, p.Logger)
		if stopHolding(); err != nil {
			return err
		}
		p.tracker.Start(ctx, publisher)
		defer p.tracker.Stop()
		err = p.guard(ctx, mtu, node, func(ctx context.Context) error { return p.run(ctx, node, c, events, out) })
		if errors.Is(err, rollout.ErrHandedOver) {
			fmt.Fprintln(p.Stderr, "zyre: the standing offer that had stopped is resuming; its own output shows the results")
			return nil
		}
		if !p.Stay {
			p.listUnselected(out)
			err = p.reportUnreached(node, err)
		}
		return p.explain(node, err)
	})
}

// holdEvents collects events for run until stop is called, so that the first files can be sent while the
// others are still being added.
func (p *Job) holdEvents(events <-chan content.Event) (stop func()) {
	stopped := make(chan struct{})
	go func() {
		for {
			select {
			case ev := <-events:
				if ev.Kind != content.Progress {
					p.held = append(p.held, ev)
				}
			case stopped <- struct{}{}:
				return
			}
		}
	}()
	return func() { <-stopped }
}

// withPublisher sets the job's content, and calls work with the publisher that numbers its files.
func (p *Job) withPublisher(ctx context.Context, m *service.Mesh, opt content.Options, out *transfer.Printer,
	work func(context.Context, *rollout.Publisher, <-chan content.Event) error,
) error {
	how := rollout.Publishing{
		Stay: p.Stay, Force: p.Force || p.Mirror, TakesOver: p.Force, Role: p.Role, Label: p.Label, LabelIsVersion: p.HasLabel, Logger: p.Logger,
		Resumes: p.Resumes, Expect: p.Expect,
	}
	if p.Stay && !p.Mirror { // The ledger need not recognize the files of a mirror, because each round is a new publication.
		how.SourceOf = p.sourceOf
	}
	return transfer.WithContent(ctx, m.Node(), opt, func(ctx context.Context, c *content.Content, events <-chan content.Event) error {
		p.content = c
		publisher, err := rollout.NewPublisher(m, c, how)
		if err != nil {
			return err
		}
		defer publisher.Close()
		out.LabelOf = publisher.LabelOf
		return work(ctx, publisher, events)
	})
}

// sourceOf implements rollout.Publishing.SourceOf.
func (p *Job) sourceOf(name string) (path string, isRenamed bool) {
	f, _ := p.admitted.get(name)               // Each file is admitted before it is published.
	path, _ = filepath.Abs(p.absolute(f.path)) // Publishing it has needed the same.
	return path, p.follower.isRenamed(name)
}

// The intervals between progress checks: during transfers, and while idle.
const (
	publishCheckInterval = 50 * time.Millisecond
	idleCheckInterval    = time.Second
)

// checkIntervalOf returns the time until the next progress check.
func checkIntervalOf(isIdle bool) time.Duration {
	if isIdle {
		return idleCheckInterval
	}
	return publishCheckInterval
}

// idleScanFactor is how much longer than waitrule.ScanInterval an idle publisher waits between scans, while
// the transfers and the number of peers are unchanged.
const idleScanFactor = 20

// run waits until all receivers have the files.
func (p *Job) run(ctx context.Context, node *zyre.Node, c *content.Content, events <-chan content.Event, out *transfer.Printer) (err error) {
	defer out.Batch(events)(&err)
	tick := time.NewTicker(publishCheckInterval)
	defer tick.Stop()
	state := publicationState{wait: p.newWait(c)}
	p.results = verdict.Wait{Began: time.Now(), Patience: p.Wait, Discovery: peerwait.Overtime(p.Wait), AnyGroup: len(p.Groups) > 1}
	for i := range p.held {
		if err := p.noteEvent(&state, &p.held[i], out); err != nil {
			return err
		}
	}
	p.held = nil
	var nextScan, idleUntil time.Time
	for {
		var err error
		select {
		case ev := <-events:
			err = p.noteEvent(&state, &ev, out)
		case <-p.tracker.Refreshed():
			if idleUntil.After(nextScan) { // An idle offer would notice the new version up to a second later.
				idleUntil = nextScan
				tick.Reset(publishCheckInterval)
			}
		case <-tick.C:
			isStillIdle := time.Now().Before(idleUntil) && c.Stats() == state.last && node.Stats().Peers == state.peers
			if isStillIdle || time.Now().Before(nextScan) {
				err = p.advance(out)
				break
			}
			state.connecting = !state.wait.IsOver() // first, so that the statistics include a receiver that has ended the wait
			st := c.Stats()
			isUnchanged := st == state.last && st.Behind == 0
			if err = p.scan(node, &state, &st, events, out); errors.Is(err, console.ErrStop) {
				if !state.hasSeveral { // After an outage, the receiver's progress can exceed what was sent.
					st.SharedBytes = 0
				}
				return cmp.Or(p.ended(out, events, &st), state.shortfall)
			}
			isUpdating, _ := p.tracker.Batch()
			isIdle := p.Stay && !isUpdating && isUnchanged
			tick.Reset(checkIntervalOf(isIdle))
			pause := waitrule.ScanInterval(max(state.peers, p.tracker.Devices()))
			nextScan = time.Now().Add(pause)
			idleUntil = nextScan
			if isIdle {
				idleUntil = time.Now().Add(idleScanFactor * pause)
			}
		case <-ctx.Done():
			st := c.Stats()
			if err := p.interrupted(st, out); err != nil || p.Stay {
				return err
			}
			if state.connecting {
				lifecycle.NoteLeftOut(ctx)
			}
			return p.ended(out, events, &st)
		}
		if err != nil {
			out.Clear()
			return err
		}
	}
}

// noteEvent records and prints an event of the transfers.
func (p *Job) noteEvent(s *publicationState, ev *content.Event, out *transfer.Printer) error {
	if ev.Kind == content.Sent || ev.Kind == content.Failed {
		p.tracker.Note(ev)
	}
	if ev.Kind == content.Sent {
		s.hasSeveral = s.hasSeveral || (!s.receiver.IsZero() && ev.Peer != s.receiver)
		s.receiver = ev.Peer
	}
	return out.PrintEvent(ev)
}

// scan examines all peers and devices, and prints the progress. Its result is that of checkAll.
func (p *Job) scan(node *zyre.Node, s *publicationState, st *content.Stats, events <-chan content.Event, out *transfer.Printer) error {
	if err := p.checkRules(node, s); err != nil {
		return err
	}
	s.peers = node.Stats().Peers
	s.last = *st
	if err := p.progress(out, st); err != nil {
		return err
	}
	p.warnWhileStaying(node, s, out)
	if p.Stay && !s.connecting {
		p.listUnselected(out)
	}
	p.checkDirs(time.Now())
	p.followRenames(time.Now(), out)
	for range len(events) { // the result depends on them
		if err := p.noteEvent(s, new(<-events), out); err != nil {
			return err
		}
	}
	if err := p.checkStall(st, out); err != nil {
		return err
	}
	return p.checkAll(s, st, out)
}

// publicationState is the state that run keeps between scans.
type publicationState struct {
	wait        *lookup.Wait          // for the receivers to connect
	connecting  bool                  // wait is not over
	last        content.Stats         // at the last scan
	peers       int                   // likewise
	warned      bool                  // see warnWhileStaying
	settled     bool                  // the node has compared its roster with those of its peers
	receiver    zyre.ID               // the peer that was last sent a file
	shortfall   error                 // the result of a run whose files have reached only some receivers
	absentSince map[zyre.ID]time.Time // see awaitsNewcomer
	hasSeveral  bool                  // files were sent to more than one peer
}

func (p *Job) audience() string {
	if p.Groups[0] == "" {
		return "files on this mesh"
	}
	return "files for " + console.GroupList(p.Groups)
}

// jsonPublication reports the progress, with PROGRESS, or the end, with DONE.
type jsonPublication struct {
	Type      string `json:"type"`
	File      string `json:"file"`    // or "3 files"
	Clients   int    `json:"clients"` // connected
	Behind    int    `json:"behind"`  // receivers that still lack a file
	Sent      uint64 `json:"sent"`
	Had       uint64 `json:"had"`
	SentBytes uint64 `json:"sent_bytes"`
	// SharedBytes is how many bytes receivers got from each other.
	SharedBytes uint64 `json:"shared_bytes,omitempty"`
	// LeftOut is the number of entries that were skipped inside the published directories.
	LeftOut int `json:"left_out,omitempty"`
	// Deleted is the number of copies that --mirror has deleted, at all receivers.
	Deleted int `json:"deleted_files,omitempty"`
}

func (p *Job) json(kind string, st *content.Stats) jsonPublication {
	return jsonPublication{kind, p.title(), st.Clients, st.Behind, st.Sent, st.Had, st.SentBytes, st.SharedBytes, p.left.count(), p.deleted}
}

// progress prints the progress for all receivers while some of them lack files. Before
// that, the files are read for their digests.
func (p *Job) progress(out *transfer.Printer, st *content.Stats) error {
	size, n := p.size, uint64(len(p.files))
	if st.Files < p.count() {
		return out.Status(console.Escape(p.title()) + ": reading " + usertext.Size(size))
	}
	if st.Behind == 0 {
		return nil
	}
	all := size * int64(max(uint64(st.Clients), (st.Sent+st.Had)/n))
	have := min(all, int64(st.SentBytes+st.SharedBytes+st.HadBytes)+int64(st.Had)*size/int64(n))
	return out.Progress(p.title(), have, all, p.json("PROGRESS", st))
}

// notableShare is the threshold for mentioning peer-to-peer transfers in the summary: 1/100 of the
// total size.
const notableShare = 100

// ended prints the last lines.
func (p *Job) ended(out *transfer.Printer, events <-chan content.Event, st *content.Stats) error {
	for len(events) > 0 {
		ev := <-events
		if err := out.PrintEvent(&ev); err != nil {
			return err
		}
	}
	out.Clear()
	p.table(func(t *verdict.Table) { st.Sent, st.Had = t.Totals() })
	return p.printSummary(out, st)
}

// printSummary prints the totals of a run.
func (p *Job) printSummary(out *transfer.Printer, st *content.Stats) error {
	out.Object(p.json("DONE", st))
	shared := ""
	if st.SharedBytes > uint64(p.size/notableShare) {
		shared = "; receivers got " + usertext.Size(int64(st.SharedBytes)) + " from each other"
	}
	out.Linef("%s: sent %s, %s it already%s", console.Escape(p.title()), times(st.Sent), had(st.Had), p.deletions()+shared)
	return out.Flush()
}

func times(n uint64) string {
	if n == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", n)
}

func had(n uint64) string {
	if n == 0 {
		return "nobody had"
	}
	return fmt.Sprintf("%d had", n)
}
