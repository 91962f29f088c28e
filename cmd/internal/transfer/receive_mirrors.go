package transfer

import (
	"context"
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

// acceptMirrors performs the rounds of "publish --mirror" until end is called. results waits for the inbox's
// rollout.Receiver, or returns nil once its context is done.
func (r *Receiver) acceptMirrors(m *service.Mesh, c *content.Content, opt *content.Options, results func(context.Context) *rollout.Receiver) (end func(), err error) {
	mirrors := &mirror.Receiver{Inbox: hooks.Of(c).Inbox.(filestore.Inbox), Exact: r.Exact}
	if r.Command == nil {
		mirrors.Growth = tree.Appended
	}
	mirrors.HadOtherSource = func(ctx context.Context, key curve.Key, req *mirror.Request) bool {
		sender := req.Host
		if !key.IsZero() {
			sender = key.String()
		}
		records := results(ctx)
		return records != nil && records.HadOtherSource(engine.File{Group: req.Group, Name: req.Top}, sender, req.Source)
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
	return func() {
		last, cancel := context.WithTimeout(context.Background(), AnswerTimeout)
		defer cancel()
		_ = rounds.Close(last) // A sender tries again if it gets no response.
	}, nil
}
