package rollout

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// One waits for the command of a single receiver, which has already accepted offers of the files.
type One struct{ client }

// NewOne returns a One for one run of a publisher.
func NewOne(m *service.Mesh, p *Publisher) One {
	o := One{newClient(m)}
	o.publisher = p
	return o
}

// Await waits until the peer's command has ended for all published files. It returns the failures, or a
// single confirmation if there are none. An error means that some results are unknown.
func (o One) Await(ctx context.Context, p *zyre.Peer) ([]Report, error) {
	all, err := o.publisher.refresh(ctx, false)
	if len(all) == 0 {
		return nil, errors.Join(errors.New("the files are no longer published"), err)
	}
	confirmation, failures, err := o.AwaitFiles(ctx, p, all, false)
	if err == nil && len(failures) == 0 {
		return []Report{confirmation}, nil
	}
	return slices.SortedFunc(maps.Values(failures), func(a, b Report) int { return strings.Compare(a.File, b.File) }), err
}

// AwaitFiles is like Await for some files. The confirmation applies if there are no failures. reinstall is Plan.Reinstall.
func (o One) AwaitFiles(ctx context.Context, p *zyre.Peer, all []engine.File, reinstall bool) (confirmation Report, failures map[engine.File]Report, _ error) {
	confirmation = Report{Type: Confirmed, Command: true, Files: len(all)}
	failures = map[engine.File]Report{}
	for files := range slices.Chunk(all, engine.MaxFiles) {
		results, err := o.collect(ctx, p, Request{Files: files, Reinstall: reinstall})
		for _, f := range files {
			result, isKnown := results[f]
			switch {
			case !isKnown || result.State.IsPending():
				return Report{}, nil, errors.Join(errors.New("no result for "+console.Escape(f.Name)), err)
			case result.State != engine.OK:
				failures[f] = Report{Type: Failed, Command: true, File: f.Name, Exit: result.Exit, Reason: result.Reason}
			case result.Earlier:
				confirmation.Earlier++
			}
		}
	}
	return confirmation, failures, nil
}

// collect sends one query, and returns the last result of each file even if the query fails.
func (o One) collect(ctx context.Context, p *zyre.Peer, req Request) (map[engine.File]engine.Result, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	results := map[engine.File]engine.Result{}
	err := o.query(ctx, Identify(o.mesh.Node(), p), req, func(f engine.File, result engine.Result) {
		results[f] = result
		if result.State == engine.Absent {
			cancel() // waiting is pointless, because only another offer would bring the file
		}
	})
	return results, err
}
