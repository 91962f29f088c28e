package farm

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/execute"
	"github.com/zyremesh/go-zyre/internal/app/farm/tree"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/service"
)

const (
	// pingPatience is how long nothing may move before a node counts as one without $ping.
	pingPatience = 3 * time.Second
	// partBytes is the size of one call with files.
	partBytes = 512 << 10
)

var (
	errNoWorkspace = errors.New("it has no --workspace")
	errNoPong      = errors.New("it has not said in time whether it has a --workspace")
	errNoEndpoint  = errors.New("it takes no trees now")
	errEnding      = errors.New("it is ending")
)

// The terms say how a node takes jobs.
type terms struct {
	takesJobs bool   // it is a Worker
	slots     int    // of a Worker
	run       string // the name of the tree there; empty without a tree
}

// A joiner prepares one node for jobs, and holds its tree.
type joiner struct {
	mesh   *service.Mesh
	cfg    *Config
	worker *worker
	tell   func(news)
}

// join tells when the node is ready. With a tree, it then waits until the node no longer holds it.
func (j *joiner) join(ctx context.Context) error {
	t, takesTrees, err := j.ask(ctx)
	switch {
	case err != nil:
		return err
	case j.cfg.Tree == nil:
		j.tell(news{terms: &t})
		return nil
	case !takesTrees:
		return errNoWorkspace
	}
	t.run = rand.Text()
	for tries := 0; ; tries++ {
		switch err := j.hold(ctx, t); {
		case errors.Is(err, errNoEndpoint) && tries == 0: // A worker that starts offers its endpoints one by one.
		case errors.Is(err, errNoEndpoint):
			return errEnding
		case !errors.Is(err, service.ErrBusy):
			return err
		case tries == 0:
			j.tell(news{notice: "waiting for room in the workspace of " + j.worker.label()})
		}
		if err := lifecycle.Pause(ctx, turnTime); err != nil {
			return err
		}
	}
}

// ask returns the terms of the node.
func (j *joiner) ask(ctx context.Context) (_ terms, takesTrees bool, _ error) {
	if strings.Contains(j.cfg.Service, ".") {
		return terms{}, false, nil
	}
	answer, err := j.mesh.Call(ctx, j.cfg.Service+".$ping", nil, append(j.worker.options(), service.Patience(pingPatience))...)
	if isLoss(err) || errors.Is(err, service.ErrBusy) {
		return terms{}, false, errLost
	}
	if errors.Is(err, context.DeadlineExceeded) && j.cfg.Tree != nil {
		return terms{}, false, cmp.Or(ctx.Err(), errNoPong)
	}
	var said struct {
		ID       string            `json:"id"`
		Metadata map[string]string `json:"metadata"`
	}
	// A bridge passes on the answer of another node, and might send each call elsewhere.
	if err != nil || json.Unmarshal(answer, &said) != nil || said.ID != j.worker.peer.ID.String() {
		return terms{}, false, ctx.Err()
	}
	slots, _ := strconv.Atoi(said.Metadata[slotsKey])
	return terms{takesJobs: slots > 0, slots: slots}, slots > 0 && said.Metadata[workspaceKey] != "", nil
}

// errLost means that a node has left, or that its session has ended.
var errLost = errors.New("the connection was lost")

func isLoss(err error) bool {
	isLate := errors.Is(err, context.DeadlineExceeded)
	return errors.Is(err, service.ErrNoInstance) || errors.Is(err, service.ErrInDoubt) && !isLate
}

// hold sends the tree, and returns why the node no longer has it.
func (j *joiner) hold(ctx context.Context, t terms) error {
	host, _ := os.Hostname() // Without it, callers may share a checkout in turns.
	opts := append(j.worker.options(), service.Line(runLine, t.run))
	origin := service.Line(originLine, url.PathEscape(host+":"+j.cfg.Tree.Dir))
	for piece, err := range j.mesh.Stream(ctx, j.cfg.Service+treeEndpoint, j.cfg.Tree.Packed, append(opts, origin)...) {
		switch {
		case err != nil:
			return explain(err)
		case len(piece) == 0:
		case piece[0] == readyMark:
			j.tell(news{terms: &t})
		case piece[0] == wantedMark:
			err := j.send(ctx, piece[1:], opts)
			// If the worker has given up, its answer to this call says why.
			if failure, ok := errors.AsType[*service.Failure](err); err != nil && (!ok || failure.Code != codeNoRun) {
				return explain(err)
			}
		}
	}
	return errEnding
}

// explain returns the reason of a failed call for the user.
func explain(err error) error {
	failure, isFailure := errors.AsType[*service.Failure](err)
	switch {
	case isLoss(err):
		return errLost
	case isFailure && failure.Code == codeNoEndpoint:
		return errNoEndpoint
	case isFailure:
		return errors.New(failure.Text)
	}
	return err
}

func (j *joiner) send(ctx context.Context, wanted tree.Wanted, opts []service.CallOption) error {
	files, bytes := j.cfg.Tree.Count(wanted)
	j.tell(news{notice: fmt.Sprintf("sending %s (%s) to %s", console.Count(files, "file"), console.SizeText(bytes), j.worker.label())})
	j.worker.sent.Store(0)
	j.worker.isSending.Store(true)
	defer j.worker.isSending.Store(false)
	parts := bufio.NewWriterSize(execute.WriterFunc(func(part []byte) error {
		_, err := j.mesh.Call(ctx, j.cfg.Service+filesEndpoint, part, opts...)
		j.worker.sent.Add(int64(len(part)))
		return err
	}), partBytes)
	if err := j.cfg.Tree.Send(parts, wanted); err != nil {
		return err
	}
	return parts.Flush()
}
