//go:build long

package soak

import (
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// startRogue starts a node that has a member's key, ignores the rules, and claims the name gw. One host
// accepts every key. The other takes part in the roster exchange, but sends invalid
// rosters.
func (d *device) startRogue() error {
	first, cert, err := d.rosterDir.Open()
	if err != nil {
		return err
	}
	security := &zyre.Security{Cert: cert}
	if d.host == rogueHost {
		security.Allow = zyre.AllowAny
	} else {
		hooks.Of(security).OpenRoster = func() hooks.Roster[zyre.Node] { return permissiveRoster{first.Members} }
	}
	d.node, err = zyre.Start(d.ctx, zyre.Config{ID: hostID(d.host), Name: "gw", Discard: true, Logger: d.log, Security: security})
	if err != nil {
		return err
	}
	d.atEnd(d.node.Close)
	if d.host == rogueHost {
		return nil
	}
	return d.offerFalseRosters(first)
}

// permissiveRoster is a roster without rules that never changes.
type permissiveRoster struct{ members []access.Member }

func (l permissiveRoster) Reload() (*access.Policy, error) {
	return access.OfRoster(l.members, nil, nil), nil
}

func (l permissiveRoster) AddressBook() access.AddressBook { return l }

func (permissiveRoster) Addresses() ([]access.Address, error) { return nil, nil }

func (permissiveRoster) Remember([]access.Address, *access.Policy) error { return nil }

func (permissiveRoster) Attach(_ *zyre.Node, g *access.Guard) (func(<-chan struct{}), error) {
	g.Settle()
	return func(stop <-chan struct{}) { <-stop }, nil
}

// offerFalseRosters announces a high number, and then sends an old roster, one with a false
// signature, or one of another owner.
func (d *device) offerFalseRosters(old *rosterfile.Roster) error {
	const highSerial = 1000
	signer := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	draft := old.Draft()
	draft.Owner = signer.Public().(ed25519.PublicKey)
	draft.Serial = highSerial
	foreign, err := draft.Sign(signer)
	if err != nil {
		return err
	}
	edited := strings.Replace(string(old.Text), fmt.Sprint("serial ", old.Serial), fmt.Sprint("serial ", highSerial), 1)
	wants := make(chan zyre.ID, 16)
	_, err = d.node.Handle("ZRST1 ", func(ev *zyre.Event) {
		if string(ev.Frames[0]) == "ZRST1 WANT" && len(wants) < cap(wants) {
			wants <- ev.Peer
		}
	})
	have := append(binary.BigEndian.AppendUint64(nil, highSerial), foreign.Hash[:]...)
	d.every(3, func(rng *rand.Rand, _ int) {
		d.node.Whisper(d.ctx, hostID(rng.IntN(founders)), []byte("ZRST1 HAVE"), have)
		select {
		case peer := <-wants:
			d.node.Whisper(d.ctx, peer, []byte("ZRST1 TEXT"), pick(rng, old.Text, []byte(edited), foreign.Text))
		case <-time.After(time.Second):
		case <-d.ctx.Done():
		}
	})
	return err
}

// askForPromises requests the lease from individual voters, and releases it. A promise is visible only in the
// response, so the voter's rules must have allowed it at some point between the request and the response.
func (d *device) askForPromises() {
	d.every(3, func(rng *rand.Rand, _ int) {
		voter := pick(rng, ownerHost, gatewayHost)
		highest, _ := d.askVoter(voter, "show", "")
		epoch := fmt.Sprint(highest + 1)
		asked := time.Now()
		if _, isPromised := d.askVoter(voter, pick(rng, "take", "keep"), epoch); !isPromised {
			return
		}
		d.note(func() { d.club.checkPromise(voter, d, asked) })
		d.askVoter(voter, "free", epoch)
	})
}

func (d *device) askVoter(host int, verb, epoch string) (highest uint64, isPromised bool) {
	ctx, cancel := context.WithTimeout(d.ctx, 2*time.Second)
	defer cancel()
	answer, _ := d.mesh.Call(ctx, "lease/job."+verb, []byte(epoch), service.To(hostID(host)))
	var promised, holder string
	var left int
	fmt.Sscan(string(answer), &highest, &promised, &holder, &left)
	return highest, promised == epoch && holder == d.node.ID().String() && left > 0
}

func (c *club) checkPromise(voter int, holder *device, asked time.Time) {
	isRight := func(p *access.Policy, voter *device) bool {
		return c.allows(p, holder.key, access.Hold, "job") && c.allows(p, voter.key, access.Vote, "job")
	}
	for _, d := range c.runs {
		hasEnded := d.isGone && d.blindUntil.Before(asked)
		if d.host == voter && !hasEnded && d.hasHad(asked, func(p *access.Policy) bool { return isRight(p, d) }) {
			c.done[operation{holder.name, access.Hold, "job"}] = struct{}{}
			return
		}
	}
	c.broken("h%d promises the lease to %s against its roster", voter, holder.name)
}
