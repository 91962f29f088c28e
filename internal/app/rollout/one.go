package rollout

import (
	"context"
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// One waits for the command of a single receiver, which has taken offers of the files.
type One struct{ asker }

// NewOne returns a One for a run of a publisher.
func NewOne(m *service.Mesh) One { return One{newAsker(m)} }

// Await waits until the command of a peer has ended for all files of c, and returns the failures.
// Without any, it returns one confirmation. The error means that the peer has not told all results.
func (o One) Await(ctx context.Context, c *content.Content, p *zyre.Peer) (reports []Report, err error) {
	var all []hooks.File
	for all = range hooks.Of(c).Published(ctx) {
		break
	}
	if len(all) == 0 {
		return nil, errors.Join(errors.New("no file is published anymore"), ctx.Err())
	}
	confirmation := Report{Type: Confirmed, Command: true, Files: len(all)}
	var failures []Report
	for files := range slices.Chunk(all, maxAsked) {
		results := map[hooks.File]result{}
		asking, cancel := context.WithCancel(ctx)
		err := o.ask(asking, p, files, func(f hooks.File, is result) {
			results[f] = is
			if is.State == absent {
				cancel() // only another offer brings the file
			}
		})
		cancel()
		for _, f := range files {
			is, isKnown := results[f]
			switch {
			case !isKnown || !is.State.isAnswer():
				return nil, errors.Join(errors.New("no result for "+console.Escape(f.Name)), err)
			case is.State != done:
				failures = append(failures, Report{Type: Failed, Command: true, File: f.Name, Exit: is.Exit, Reason: is.Reason})
			case is.Earlier:
				confirmation.Earlier++
			}
		}
	}
	if len(failures) == 0 {
		return []Report{confirmation}, nil
	}
	return failures, nil
}
