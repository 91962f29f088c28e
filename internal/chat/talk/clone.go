package talk

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxLaterRuns limits runClaim.Later.
	maxLaterRuns = 32
	// The interval between two looks for another node with this ID grows from the first to the second.
	minProbeInterval = 2 * time.Second
	maxProbeInterval = time.Minute
	// The first shortProbes probes exchange claims only briefly, so that both routes are tried soon. Later ones
	// leave time for a handshake on a slow link.
	shortProbes    = 6
	shortProbeTime = 3 * time.Second
	longProbeTime  = 20 * time.Second
)

const cloneFound = "another running chat had the same identity, because a machine or its state directory was copied"

// ErrCloned is returned by Close if the chat has given up its identity to a clone.
var ErrCloned = errors.New(cloneFound + ": start this chat again, and it will have a new ID")

// A runClaim is a signed statement by one run of a chat. Two nodes with one ID cannot connect, so they get
// each other's claims from a third chat, or through a probe.
//
// A claim proves that there is a clone if it has this chat's signature, is from another run, and lists this
// run. This run's ID is unpredictable, so a replayed claim cannot list it.
type runClaim struct {
	Node zyre.ID `json:"node"`
	// Run is the start time followed by random bytes. The time only decides which clone keeps the identity.
	Run       digest   `json:"run"`
	Later     []digest `json:"later,omitempty"` // later runs with the same identity
	Signature []byte   `json:"signature"`
}

func (r *runClaim) signedBytes(id zyre.ID) []byte {
	return slices.Concat([]byte("zyre-chat clone\x00"), id[:], r.Run[:], model.Encode(r.Later))
}

// A claimPair holds the last claim under an ID, and the last one from a different run.
type claimPair struct{ last, other *runClaim }

// cloneWatch is the state of clone detection. It is guarded by the chat's mu.
type cloneWatch struct {
	own        *runClaim             // nil without a state directory; replaced, never changed
	latest     map[zyre.ID]claimPair // each peer's latest claims, unverified; at most people.MaxContacts
	hasFixedID bool                  // the user has set the ID, so a new identity would not change it
	isProven   bool
	proven     chan struct{} // closed when isProven is set
}

// Cloned returns a channel that is closed when a chat that started earlier proves that it has the same
// identity. The caller must then call Close, which returns an explanation.
func (c *Chat) Cloned() <-chan struct{} { return c.clones.proven }

// watchClones makes this run's claim, and starts to look for other nodes with its ID.
func (c *Chat) watchClones(cfg zyre.Config) {
	if c.state == nil {
		return
	}
	var run digest
	_, _ = rand.Read(run[:]) // never fails
	binary.BigEndian.PutUint64(run[:], uint64(c.now().UnixNano()))
	c.signClaim(&runClaim{Run: run})
	c.running.Go(func() { c.probeLoop(cfg) })
}

func (c *Chat) signClaim(claim *runClaim) {
	claim.Node = c.node.ID()
	claim.Signature = ed25519.Sign(c.signer, claim.signedBytes(c.node.ID()))
	c.clones.own = claim
}

// receiveRun stores a claim for another ID, and replies with the last one from a different run.
// The caller must hold mu.
func (c *Chat) receiveRun(p *peer, claim *runClaim) {
	if len(claim.Later) > maxLaterRuns || len(claim.Signature) != ed25519.SignatureSize {
		return
	}
	if claim.Node == c.node.ID() {
		c.receiveOtherRun(claim)
		return
	}
	latest := c.clones.latest
	pair := latest[claim.Node]
	if pair.last != nil && pair.last.Run != claim.Run {
		pair.other = pair.last
	}
	pair.last = claim
	if pair.other != nil && pair.other != p.otherRun {
		p.otherRun = pair.other
		p.needsOtherRun = true
		c.presenceDue.raise()
	}
	for id := range latest {
		if len(latest) < people.MaxContacts {
			break
		}
		delete(latest, id)
	}
	latest[claim.Node] = pair
}

// takeDueClaims returns the claims to send to a peer with its presence. The caller must hold mu.
func (c *Chat) takeDueClaims(p *peer) (due []packet) {
	if !p.isChat { // a chat in another cluster would show a packet as text
		return nil
	}
	if !p.hasPresence && c.clones.own != nil {
		due = append(due, packet{Run: c.clones.own})
	}
	if p.needsOtherRun {
		due = append(due, packet{Run: p.otherRun})
		p.needsOtherRun = false
	}
	return due
}

// receiveOtherRun handles a claim that was made under this chat's ID. The caller must hold mu.
func (c *Chat) receiveOtherRun(claim *runClaim) {
	own := c.clones.own
	if own == nil || c.clones.isProven || claim.Run == own.Run || len(claim.Later) > maxLaterRuns {
		return
	}
	if !ed25519.Verify(c.signer.Public().(ed25519.PublicKey), claim.signedBytes(c.node.ID()), claim.Signature) {
		return
	}
	if slices.Contains(claim.Later, own.Run) {
		c.clones.isProven = true
		close(c.clones.proven)
		return
	}
	// With three or more clones, each may get the claims of only one other, so it passes on what they list.
	later := slices.Clone(own.Later)
	for _, run := range slices.Concat(claim.Later, []digest{claim.Run}) {
		if bytes.Compare(run[:], own.Run[:]) > 0 && !slices.Contains(later, run) {
			later = append(later, run)
		}
	}
	if len(later) > len(own.Later) {
		c.signClaim(&runClaim{Run: own.Run, Later: later[max(0, len(later)-maxLaterRuns):]})
		c.presenceChanged()
	}
}

// probeLoop probes whenever the node has noticed its own ID at another endpoint, until the chat closes. It
// alternates between that endpoint and the whole mesh, because a firewall may block the clone.
func (c *Chat) probeLoop(cfg zyre.Config) {
	var probed time.Time
	probes := 0
	for wait := minProbeInterval; c.pause(wait); wait = min(wait+time.Second, maxProbeInterval) {
		for _, trouble := range c.node.Diagnose().Troubles {
			_, address, hasEndpoint := strings.Cut(trouble.Info, " and tcp://")
			if hasEndpoint && trouble.Peer == c.node.ID() && !trouble.Last.Equal(probed) {
				probed = trouble.Last
				probes++
				isDirect := probes%2 == 1
				probeTime := shortProbeTime
				if probes > shortProbes {
					probeTime = longProbeTime
				}
				c.probe(probeConfig(cfg, "tcp://"+address, isDirect), probeTime)
			}
		}
	}
}

func probeConfig(own zyre.Config, endpoint string, isDirect bool) zyre.Config {
	cfg := zyre.Config{
		Cluster: own.Cluster, Interface: own.Interface, Network: own.Network, Security: own.Security,
		BeaconPort: own.BeaconPort, Peers: own.Peers, NoReverse: own.NoReverse,
		Logger:  slog.New(slog.DiscardHandler), // the chat's own node reports the same problems
		Headers: map[string]string{Header: version + " " + flagClones, commandHeader: "chat"},
	}
	if host, _, err := net.SplitHostPort(own.Listen); err == nil {
		cfg.Listen = net.JoinHostPort(host, "0") // any peer can cause a probe, so it must not listen more widely
	}
	if own.Security != nil {
		endpoint += "|" + own.Security.Cert.PublicKey().String()
	}
	if isDirect {
		cfg.BeaconPort = -1
		cfg.Peers = []string{endpoint}
	}
	return cfg
}

// probe exchanges claims with other chats through a temporary node, which has an ID of its own.
func (c *Chat) probe(cfg zyre.Config, probeTime time.Duration) {
	ctx, cancel := context.WithTimeout(c.ctx, probeTime)
	defer cancel()
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		return // the chat's node has warned of the duplicate ID, and probeLoop tries again
	}
	for ev, err := range node.Events(ctx) {
		if err != nil {
			break
		}
		var in packet
		hasClaim := isPacket(&ev) && len(ev.Frames[1]) <= maxPacket && json.Unmarshal(ev.Frames[1], &in) == nil && in.Run != nil
		c.mu.Lock()
		before := c.clones.own
		if hasClaim {
			c.receiveOtherRun(in.Run)
		}
		own := c.clones.own
		c.mu.Unlock()
		if isNewChat := ev.Kind == zyre.Enter && hasFlag(ev.Headers, flagClones); isNewChat || own != before {
			_ = node.Whisper(ctx, ev.Peer, packet{Run: own}.frames()...) // probeLoop tries again
		}
	}
	closing, cancelClosing := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancelClosing()
	_ = node.Close(closing) // it has nothing to deliver
}

// yieldToClone deletes the identity and its letter box if a clone has them too. The chat must have stopped.
func (c *Chat) yieldToClone() error {
	switch {
	case !c.clones.isProven:
		return nil
	case c.clones.hasFixedID:
		return fmt.Errorf("%s: delete the --id-file and %s, and start again", cloneFound, filepath.Join(c.state.dir, identityFile))
	}
	for _, name := range []string{boxFile + "-wal", boxFile, identityFile} {
		if err := disk.OS.Remove(filepath.Join(c.state.dir, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s: %w: delete that file, and start again", cloneFound, err)
		}
	}
	return ErrCloned
}
