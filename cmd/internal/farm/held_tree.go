package farm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/service"
)

// maxNotices limits the messages from a worker about one run. It has only a few to send.
const maxNotices = 20

var errTooManyNotices = errors.New("it sends too many notices")

// A heldTree is the caller's side of one call to treeEndpoint. The call stays open, which keeps the tree
// checked out on the worker. Usually the caller ends it by canceling. After a setup, it asks the worker
// to end it instead, so that it learns how the teardown went.
type heldTree struct {
	*preparation
	caps     capabilities
	opts     []service.CallOption
	needsEnd atomic.Bool // a setup was requested

	notices  int // from the worker
	setupErr error
	teardown *attempt // collects what the worker sends about the teardown
}

// holdTree sends the manifest and the files that the node asks for, and runs the setup. It holds the
// tree until ctx is canceled, or the worker ends the call, and returns why the call ended.
func (s *preparation) holdTree(ctx context.Context, caps capabilities) error {
	h := &heldTree{preparation: s, caps: caps, teardown: s.newHookAttempt(Teardown, caps, Options{})}
	defer h.teardown.Output.Close()
	h.opts = append(s.worker.options(), service.Line(runHeader, caps.runID))
	ctx, finish := context.WithCancel(ctx)
	defer finish()
	holding, hangUp := context.WithCancel(s.waiting)
	defer hangUp()
	defer context.AfterFunc(ctx, func() {
		if !h.needsEnd.Load() || h.requestEnd(holding) != nil {
			hangUp()
		}
	})()
	body, opts := h.request()
	err := errShuttingDown
	for chunk, callErr := range s.mesh.Stream(holding, s.cfg.Service+treeEndpoint, body, opts...) {
		if callErr == nil && len(chunk) > 0 {
			callErr = h.handleChunk(ctx, chunk[0], chunk[1:])
		}
		if callErr != nil {
			err = simplifyError(callErr)
			break
		}
		if h.setupErr != nil {
			finish()
		}
	}
	h.reportTeardown(err)
	return cmp.Or(h.setupErr, err)
}

// request returns the body and the options of the call.
func (h *heldTree) request() ([]byte, []service.CallOption) {
	host, _ := os.Hostname() // Without a host name, callers may reuse each other's checkouts, which is only slower.
	opts := append(slices.Clone(h.opts), service.Line(originHeader, url.PathEscape(host+":"+h.cfg.Tree.Dir)))
	if h.cfg.hasHooks() {
		opts = append(opts, service.Line(setupHeader, "1"))
	}
	order := h.cfg.Tree.Order
	if len(order) == 0 {
		return h.cfg.Tree.Packed, opts
	}
	return slices.Concat(order, h.cfg.Tree.Packed), append(opts, service.Line(orderHeader, strconv.Itoa(len(order))))
}

// handleChunk processes one chunk of the response. An error ends the call.
func (h *heldTree) handleChunk(ctx context.Context, mark byte, rest []byte) error {
	switch mark {
	case wantedMark:
		err := h.upload(ctx, rest, h.opts)
		// If the worker aborted the transfer, the next element of this stream has the real reason.
		if failure, ok := errors.AsType[*service.Failure](err); ok && failure.Code == codeNoRun {
			return nil
		}
		return err
	case readyMark:
		if h.cfg.hasHooks() {
			h.needsEnd.Store(true)
			h.setupErr = h.runSetup(ctx, h.caps)
		}
		if h.setupErr == nil {
			h.report(update{caps: &h.caps})
		} else if errors.Is(h.setupErr, errSetupFailed) {
			h.report(update{err: h.setupErr}) // The run may be over by the end of the teardown.
		}
	case noticeMark:
		h.notices++
		if h.notices > maxNotices {
			return errTooManyNotices
		}
		h.report(update{notice: fmt.Sprintf("%s: %.1000s", h.worker.label(), rest)})
	default:
		return h.teardown.handleChunk(mark, rest)
	}
	return nil
}

func (h *heldTree) requestEnd(ctx context.Context) error {
	_, err := h.mesh.Call(ctx, h.cfg.Service+endEndpoint, nil, h.opts...)
	return err
}

// reportTeardown tells the user unless the teardown has succeeded. callErr is why the call ended.
func (h *heldTree) reportTeardown(callErr error) {
	h.teardown.live.flush()
	end := h.teardown.end
	switch {
	case !h.needsEnd.Load():
	case end == nil && errors.Is(callErr, errShuttingDown):
		// The call ended normally, so the setup never started.
	case end == nil:
		reason := cmp.Or(context.Cause(h.waiting), callErr)
		h.report(update{notice: fmt.Sprintf("the result of %s on %s is unknown: %v; the worker continues with it, unless it has crashed",
			h.cfg.cleanupName(), h.worker.label(), reason)})
	case end.Error != "":
		h.showOutput(Teardown, &h.teardown.Output)
		notice := fmt.Sprintf("--teardown failed on %s: %.1000s", h.worker.label(), end.Error)
		if h.setupErr != nil { // The teardown may have had nothing to undo, and no job depended on it.
			notice = "warning: " + notice + "; this does not fail the run, because the --setup had not succeeded there"
		}
		h.report(update{notice: notice, hasTeardownFailed: h.setupErr == nil})
	case end.Exit != 0:
		h.showOutput(Teardown, &h.teardown.Output) // The worker was shutting down, and has sent a warning instead of an error.
	}
}
