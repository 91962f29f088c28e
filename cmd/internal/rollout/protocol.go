package rollout

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// Header is the name of the header that announces a node's role in roll-outs.
const Header = naming.ResultsHeader

// The values of Header.
const (
	Stores       = naming.Stores // a receiver without a command
	Runs         = naming.Runs   // a receiver with a command
	AsksAll      = "all"         // a publisher that may query every receiver
	AsksCommands = "commands"    // a publisher that queries only receivers with a command
)

// The codes of failed calls.
const (
	codeMalformed = 400
	codeForbidden = 403
	codeNotFound  = 404
	codeConflict  = 409
)

// maxRunID is the length limit of a run ID, in bytes.
const maxRunID = 64

// Request is the body of a query, which is a call of the service access.ResultsService. Each piece
// of the streamed response is a JSON array of engine.Update.
type Request struct {
	Run   string        `json:"run"`
	Files []engine.File `json:"files"`

	Offers    []*engine.Offer `json:"offers,omitempty"`     // parallel to Files
	OrderOnly bool            `json:"order_only,omitempty"` // see engine.Query.OrderOnly
	Inventory bool            `json:"inventory,omitempty"`  // list the inbox instead; the fields above are ignored

	// Origin accompanies Inventory, and identifies a caller without a key as the sender of its private files.
	Origin string `json:"origin,omitempty"`

	// Attributes is empty, or has the result of hooks.Content.Describe for each file.
	Attributes []json.RawMessage `json:"attributes,omitempty"`

	// Reinstall is engine.Query.Reinstall. It is sent only to receivers in ReinstallGroup.
	Reinstall bool `json:"reinstall,omitempty"`

	// These modify Inventory, and are sent only to receivers in SnapshotsGroup.

	Snapshot bool   `json:"snapshot,omitempty"` // answer with a Snapshot
	Known    string `json:"known,omitempty"`    // engine.Tag of the last answer; wait until there is another

	// Expected means that a declined file is a failure.
	Expected bool `json:"expected,omitempty"`

	// Dirs is an offer of empty directories, and replaces all other fields. Only receivers in DirsGroup get it.
	Dirs json.RawMessage `json:"dirs,omitempty"`

	// Fetch is the port of the caller's unlisted server, and replaces all other fields. Only receivers in
	// BulkGroup get it.
	Fetch uint16 `json:"fetch,omitempty"`
}

func parseRequest(body []byte) (req Request, err error) {
	var lists struct {
		Files, Offers, Attributes ShortList
	}
	err = UnmarshalChecked(body, &lists, &req)
	isOrder := req.Dirs != nil || req.Fetch != 0
	if err != nil || req.Inventory || isOrder {
		return req, err
	}
	if req.Run == "" || len(req.Run) > maxRunID {
		return req, fmt.Errorf("a query must have a run ID of 1 to %d bytes", maxRunID)
	}
	isMalformed := func(o *engine.Offer) bool { return o != nil && !o.IsValid() }
	hasWrongLength := len(req.Offers) > 0 && len(req.Offers) != len(req.Files)
	if hasWrongLength || slices.ContainsFunc(req.Offers, isMalformed) {
		return req, errors.New("a query must contain either no offers or a valid offer for each file")
	}
	return req, nil
}

// client sends the queries of one run of a publisher.
type client struct {
	mesh      *service.Mesh
	runID     string
	publisher *Publisher
	// isSelective means that only the conflicts of expected devices are reviewed, so that others cannot change the ledger.
	isSelective bool
}

func newClient(m *service.Mesh) client { return client{mesh: m, runID: rand.Text()} }

// resultFunc receives the result of a file.
type resultFunc func(engine.File, engine.Result)

// query asks a peer about at most engine.MaxFiles files, and passes each result to onResult. It
// returns when no file is pending anymore, or when the receiver shuts down.
func (c client) query(ctx context.Context, peer engine.Identity, req Request, onResult resultFunc) error {
	p, isConnected := c.mesh.Node().Peer(peer.ID)
	if !isConnected {
		return zyre.ErrUnknownPeer
	}
	files, refused := splitRefused(&p, req.Files)
	for _, f := range refused {
		if req.OrderOnly {
			onResult(f, engine.Result{State: engine.OK})
		} else {
			onResult(f, archiveRefusal)
		}
	}
	req.Files = files
	req.Run = c.runID
	req.Offers = c.publisher.offersTo(peer.Key, files)
	if !req.OrderOnly { // A receiver that has the content would otherwise confirm it before FILEMQ has brought the modes.
		for _, f := range files {
			req.Attributes = append(req.Attributes, hooks.Of(c.publisher.content).Describe(ctx, f))
		}
	}
	var list listFunc
	if req.Expected || !c.isSelective {
		list = sync.OnceValues(func() (itemsByName, error) { return c.inventory(ctx, peer) })
	}
	unexplained := req.Offers // Repeating a conflict causes no further work.
	for piece, err := range c.mesh.Stream(ctx, access.ResultsService, Encode(req), OnlyTo(peer)...) {
		if err != nil {
			return err
		}
		if len(piece) == 0 {
			continue
		}
		var updates []engine.Update
		if err := UnmarshalChecked(piece, new(ShortList), &updates); err != nil {
			return fmt.Errorf("malformed response: %w", err)
		}
		for _, u := range updates {
			if u.Index < 0 || u.Index >= len(files) {
				return fmt.Errorf("malformed response: file index %d is out of range", u.Index)
			}
			c.publisher.learn(files[u.Index], &u, req.Expected)
			if u.State == engine.Conflict && unexplained[u.Index] != nil {
				if err := c.explainConflict(ctx, peer, files[u.Index], unexplained[u.Index], &u.Result, list); err != nil {
					return err
				}
				unexplained[u.Index] = nil
			}
			onResult(files[u.Index], u.Judged())
		}
	}
	return nil
}

// Identify returns the identity of a peer.
func Identify(node *zyre.Node, p *zyre.Peer) engine.Identity {
	return engine.Identity{ID: p.ID, Key: console.KeyOf(node, p.Headers)}
}

// OnlyTo returns the options of a call that no other peer and no other key can answer.
func OnlyTo(peer engine.Identity) []service.CallOption {
	return []service.CallOption{service.To(peer.ID), service.ToKey(peer.Key), service.NoWait()}
}

// fileOf returns the file that an event is about.
func fileOf(ev *content.Event) engine.File {
	return engine.File{Group: ev.Group, Name: ev.File.Path, SHA256: ev.File.SHA256.String()}
}
