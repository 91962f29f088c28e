package transfer

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/loglimit"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// acceptMirrors performs the rounds of "publish --mirror" until end is called.
func (r *Receiver) acceptMirrors(m *service.Mesh, c *content.Content, opt *content.Options, results *rollout.Receiver) (end func(), err error) {
	mirrors := &mirror.Receiver{Inbox: hooks.Of(c).Inbox.(filestore.Inbox), Exact: r.Exact}
	if r.Command == nil {
		mirrors.Growth = tree.Appended
	}
	mirrors.HadOtherSource = func(_ context.Context, key curve.Key, req *mirror.Request) bool {
		sender := req.Host
		if !key.IsZero() {
			sender = key.String()
		}
		return hadOtherSource(results, hooks.Of(c).Inbox.Path(hooks.File{Group: req.Group, Name: req.Top}), sender, req.Source)
	}
	var mu sync.Mutex
	var refusals loglimit.Limiter[string]
	mirrors.OnRefusal = func(from zyre.ID, top string, err error) {
		mu.Lock()
		defer mu.Unlock()
		if _, isAllowed := refusals.Allow("", time.Now()); isAllowed && opt.Logger != nil {
			opt.Logger.Warn("refused a mirror", "peer", from, "directory", top, "error", err)
		}
	}
	rounds, err := mirrors.Start(m)
	if err != nil {
		return nil, err
	}
	return closer(rounds), nil
}

// hadOtherSource reports whether release 0.10.0 has recorded another source for a sender's mirror in the directory top,
// or in a parent. sender is its key or, without security, the tag of its host.
func hadOtherSource(results *rollout.Receiver, top, sender, source string) bool {
	isSource := func(tag string) bool { return slices.Contains(strings.Fields(source), tag) }
	for dir := top; dir != ""; dir = tree.Parent(dir) {
		// The implied record of a parent may come from a sibling of top.
		if r := results.Record(dir + "//" + engine.Tag(sender)); !r.IsTombstone() && (dir == top || !r.IsImplied) {
			return r.Directory != "" && !slices.ContainsFunc(strings.Fields(r.Directory), isSource)
		}
	}
	return false
}
