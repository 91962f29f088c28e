package publish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// forever is the Options.ToTimeout that never expires. Small multiples of it do not overflow.
const forever = math.MaxInt64 / 4

// direct sends the files of a Job to one peer. A peer that can fetches many files on one connection.
// Every other file is offered in a service call, which returns when the peer has it.
type direct struct {
	*Job
	mesh          *service.Mesh
	out           *transfer.Printer  // used only by run
	lines         chan func()        // print to out, or use the list of files
	restart       context.CancelFunc // ends the current attempt; used only by run
	staleOffers   int                // how often a file could not be offered
	results       rollout.One
	log           *slog.Logger
	last          zyre.ID                   // the peer that got the last offers
	key           atomic.Pointer[curve.Key] // key of the only peer that may fetch the files
	authenticated atomic.Bool               // the roster or the keyring has listed the name in --to

	mu       sync.Mutex
	failures loglimit.Limiter[slog.Level] // limits the log lines about failed offers; guarded by mu
}

// RunTo sends the files only to the peer Options.To, and returns when that peer has them.
func (p *Job) RunTo(ctx context.Context, m *service.Mesh, mtu *pathmtu.Watch, out *transfer.Printer) error {
	log := cmp.Or(p.Logger, slog.New(slog.DiscardHandler))
	opt := p.contentOptions(m.Node())
	opt.Unlisted = true
	opt.Logger = log
	p.node = m.Node()
	d := &direct{Job: p, mesh: m, out: out, log: log}
	d.lines = make(chan func())
	d.authenticated.Store(hooks.Guard(d.node).Policy().IsReserved(p.To))
	hooks.Of(&opt).ServeOnly = d.isReceiver
	return p.withPublisher(ctx, m, opt, out, func(ctx context.Context, publisher *rollout.Publisher, events <-chan content.Event) error {
		d.results = rollout.NewOne(m, publisher)
		if err := p.publish(p.content, p.Stderr, log); err != nil {
			return err
		}
		return p.guard(ctx, mtu, d.node, func(ctx context.Context) error { return d.run(ctx, events) })
	})
}

// run returns when the peer has received all files, or has rejected one.
func (d *direct) run(ctx context.Context, events <-chan content.Event) error {
	d.printReady(d.out)
	if err := d.out.Flush(); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var peer zyre.Peer
	var blocked error // why the transfer was canceled, if the network or a source caused it
	ended := make(chan error, 1)
	go func() {
		err := errAgain
		for errors.Is(err, errAgain) {
			peer, err = d.send(ctx)
		}
		ended <- err
	}()
	tick := time.NewTicker(publishCheckInterval)
	defer tick.Stop()
	for {
		select {
		case ev := <-events:
			if err := d.out.PrintEvent(&ev); err != nil {
				return err
			}
		case lines := <-d.lines:
			lines()
			if err := d.out.Flush(); err != nil {
				return err
			}
		case <-tick.C:
			if d.refusalOfAll(d.node) != nil {
				cancel()
			}
			if _, err := d.checkFiles(); err != nil {
				blocked = err
				cancel()
			}
			st := d.content.Stats()
			tick.Reset(checkIntervalOf(st.Clients == 0))
			if hole := d.stall.Check(&st); hole != nil {
				blocked = hole
				cancel()
			}
			if st.Behind > 0 {
				have := min(d.size, int64(st.SentBytes+st.HadBytes))
				if err := d.out.Progress(d.title(), have, d.size, d.json("PROGRESS", &st)); err != nil {
					return err
				}
			}
		case err := <-ended:
			d.out.Clear()
			if err != nil && ctx.Err() != nil {
				err = cmp.Or(d.refusalOfAll(d.node), fmt.Errorf("stopped before %s received %s; run the command again to resume", d.To, d.title()))
			}
			if err != nil {
				return cmp.Or(blocked, err)
			}
			return d.arrived(&peer)
		}
	}
}

func (p *Job) printReady(out *transfer.Printer) {
	out.Linef("%s %-9s %s will be sent to %s", out.Clock(), "READY", console.Escape(p.title()), console.Escape(p.To))
}

// arrived prints the summary once the peer has all files.
func (d *direct) arrived(peer *zyre.Peer) error {
	d.out.Object(jsonArrival{"DONE", d.title(), peer.ID.String(), peer.Name, d.member(peer), d.left.count(), d.deleted})
	d.out.Linef("%s: received by %s%s", console.Escape(d.title()), d.label(peer), d.deletions())
	return d.out.Flush()
}

// jsonArrival is the JSON line that reports that the peer has received all files.
type jsonArrival struct {
	Type   string `json:"type"`
	File   string `json:"file"`
	Peer   string `json:"peer"`
	Name   string `json:"name"`
	Member string `json:"member,omitempty"` // the authenticated name
	// LeftOut is the number of entries that were skipped inside the published directories.
	LeftOut int `json:"left_out,omitempty"`
	Deleted int `json:"deleted_files,omitempty"` // by --mirror
}

// errAgain ends an attempt that needs another one: the files have changed, or the peer has not answered. It may
// reconnect with a different ID.
var errAgain = errors.New("another attempt is needed")

// again returns errAgain after a pause, unless ctx ends.
func again(ctx context.Context, pause time.Duration) error {
	return cmp.Or(clock.Sleep(ctx, pause), errAgain)
}

// send waits for the peer, and makes one attempt to deliver the files.
func (d *direct) send(ctx context.Context) (zyre.Peer, error) {
	peer, err := d.awaitReceiver(ctx)
	if err != nil {
		return peer, err
	}
	if !d.last.IsZero() && d.last != peer.ID {
		d.log.Warn("the receiver's ID has changed", "name", peer.Name, "id", peer.ID, "before", d.last)
	}
	d.last = peer.ID
	d.key.Store(new(d.keyOf(&peer)))
	here, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_ = d.node.WaitFor(here, func() bool { return d.isGone(&peer) })
		time.AfterFunc(transfer.AnswerTimeout, cancel) // A call may not have returned its last response yet.
	}()
	hasDirs := rollout.ConfirmsDirs(&peer)
	if hasDirs { // first, because the receiver may exit after the last file
		refusal, err := d.results.ConfirmDirs(here, &peer)
		hasDirs = refusal == "" && err == nil
	}
	err = d.sendFiles(ctx, here, &peer, !hasDirs)
	if err == nil && !hasDirs && rollout.ConfirmsDirs(&peer) {
		err = d.awaitDirs(ctx, here, &peer)
	}
	if err == nil && rollout.PartOf(&peer) == rollout.Runs {
		err = d.awaitCommand(ctx, here, &peer)
	}
	return peer, err
}

// retryBackoff is the delay before a receiver that has not answered is asked again. It may be starting or busy.
var retryBackoff = backoff.Policy{First: 50 * time.Millisecond, Max: 30 * time.Second}
