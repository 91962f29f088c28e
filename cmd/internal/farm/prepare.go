package farm

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// pingIdleTimeout is how long $ping may make no progress before the node is assumed not to support
	// it.
	pingIdleTimeout = 3 * time.Second
	// uploadPartBytes is the size of one call of a file upload.
	uploadPartBytes = 512 << 10
)

var (
	errNoWorkspace     = errors.New("it was started without --workspace")
	errPingTimeout     = errors.New("it timed out when asked which options it supports")
	errNoEndpoint      = errors.New("it is not accepting files at the moment")
	errSetupNotAllowed = errors.New("it was started without --allow-setup, which --setup, --teardown and --env need")
	errShuttingDown    = errors.New("it is shutting down")
)

// capabilities describe how a node accepts jobs.
type capabilities struct {
	isFarmWorker bool   // it is a Worker; any other instance gets plain calls
	isBridge     bool   // it forwards calls to another site
	hasWorkspace bool   // it is a Worker that accepts trees
	allowsSetup  bool   // it accepts Options.Env and the hooks
	slots        int    // the concurrent jobs that a Worker advertises
	runID        string // identifies the uploaded tree on that node; empty without a tree
}

// check returns an error if a run needs something that the node lacks.
func (c capabilities) check(cfg *Config) error {
	switch {
	case cfg.Tree != nil && !c.hasWorkspace:
		return errNoWorkspace
	case cfg.needsPermission() && !c.allowsSetup:
		return errSetupNotAllowed
	}
	return nil
}

// A preparation gets one node ready for jobs, and keeps the tree checked out there.
type preparation struct {
	mesh   *service.Mesh
	cfg    *Config
	worker *worker
	report func(update)

	waiting context.Context // see dispatcher.waiting
}

// run reports the node's capabilities once it is ready. With a tree, it then blocks until the node
// no longer holds the tree, and returns the reason.
func (s *preparation) run(ctx context.Context) error {
	caps, err := s.probe(ctx)
	switch err := cmp.Or(err, caps.check(s.cfg)); {
	case err != nil:
		return err
	case s.cfg.Tree == nil:
		s.report(update{caps: &caps})
		return nil
	}
	caps.runID = rand.Text()
	for isFirst := true; ; isFirst = false {
		switch err := s.holdTree(ctx, caps); {
		case errors.Is(err, errNoEndpoint):
			// A starting worker registers its endpoints one by one, so retry once.
			if !isFirst {
				return errShuttingDown
			}
		case errors.Is(err, service.ErrBusy):
			if isFirst {
				s.report(update{notice: s.busyNotice()})
			}
		default:
			return err
		}
		if err := clock.Sleep(ctx, slotWait); err != nil {
			return err
		}
	}
}

func (s *preparation) busyNotice() string {
	text := "waiting for " + s.worker.label() + ": it may be shutting down, or its workspace may be full"
	if s.cfg.hasHooks() {
		text += ", or a teardown for this directory may still be running"
	}
	return text
}

// probe asks the node for its capabilities. A node without a usable $ping response has none.
func (s *preparation) probe(ctx context.Context) (capabilities, error) {
	if strings.Contains(s.cfg.Service, ".") {
		return capabilities{}, nil
	}
	answer, err := s.mesh.Call(ctx, s.cfg.Service+".$ping", nil, append(s.worker.options(), service.Patience(pingIdleTimeout))...)
	if isConnectionLost(err) || errors.Is(err, service.ErrBusy) {
		return capabilities{}, errLost
	}
	needsWorker := capabilities{}.check(s.cfg) != nil
	if errors.Is(err, context.DeadlineExceeded) && needsWorker {
		return capabilities{}, cmp.Or(ctx.Err(), errPingTimeout)
	}
	if err != nil {
		return capabilities{}, ctx.Err()
	}
	return parseCapabilities(answer, s.worker.peer.ID), nil
}

// parseCapabilities decodes the $ping response of the node with the given ID.
func parseCapabilities(answer []byte, id zyre.ID) capabilities {
	var pong struct {
		ID       string            `json:"id"`
		Metadata map[string]string `json:"metadata"`
	}
	if json.Unmarshal(answer, &pong) != nil {
		return capabilities{}
	}
	// A response with another node's ID came through a bridge. A bridge may route each call to a
	// different node, so it is treated as a plain instance.
	if pong.ID != id.String() || pong.Metadata["bridge"] != "" {
		return capabilities{isBridge: true}
	}
	slots, _ := strconv.Atoi(pong.Metadata[slotsKey])
	if slots <= 0 {
		return capabilities{}
	}
	has := func(key string) bool { return pong.Metadata[key] != "" }
	return capabilities{
		isFarmWorker: true,
		hasWorkspace: has(workspaceKey),
		allowsSetup:  has(setupKey),
		slots:        slots,
	}
}

// errLost means that a node has left, or that its session has ended.
var errLost = errors.New("the connection was lost")

// isConnectionLost reports whether a call failed because the node is gone, and not merely slow.
func isConnectionLost(err error) bool {
	wasCutOff := errors.Is(err, service.ErrInDoubt) && !errors.Is(err, context.DeadlineExceeded)
	return wasCutOff || errors.Is(err, service.ErrNoInstance)
}

// simplifyError reduces the error of a call to what the dispatcher or the user needs.
func simplifyError(err error) error {
	failure, isFailure := errors.AsType[*service.Failure](err)
	switch {
	case isConnectionLost(err):
		return errLost
	case isFailure && failure.Code == codeNoEndpoint:
		return errNoEndpoint
	case isFailure:
		return errors.New(failure.Text)
	}
	return err
}

// upload sends the wanted files as one compressed stream, split into sequential calls.
func (s *preparation) upload(ctx context.Context, wanted tree.Wanted, opts []service.CallOption) error {
	files, bytes := s.cfg.Tree.Count(wanted)
	s.report(update{notice: fmt.Sprintf("sending %s (%s) to %s", console.Count(files, "file"), usertext.Size(bytes), s.worker.label())})
	s.worker.sent.Store(0)
	s.worker.isSending.Store(true)
	defer s.worker.isSending.Store(false)
	parts := bufio.NewWriterSize(execute.WriterFunc(func(part []byte) error {
		_, err := s.mesh.Call(ctx, s.cfg.Service+filesEndpoint, part, opts...)
		s.worker.sent.Add(int64(len(part)))
		return err
	}), uploadPartBytes)
	if err := s.cfg.Tree.Send(parts, wanted); err != nil {
		return err
	}
	return parts.Flush()
}
