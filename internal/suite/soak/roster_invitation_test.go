//go:build long

package soak

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	invitedName = "new"
	// codeRole is the prefix of the role that records which invitation code a member used.
	codeRole = "code-"
)

// invitation is the owner's attempt to admit one device, while two devices get each code.
// world.mu guards its fields.
type invitation struct {
	attempts int
	code     string               // "" while none is open
	admitted map[string]curve.Key // by the role of a code
}

func newInvitation() *invitation { return &invitation{admitted: map[string]curve.Key{}} }

// invite invites the same name until a device has confirmed it.
func (d *device) invite() {
	in := d.club.invitation
	var role string
	d.locked(func() {
		in.attempts++
		role = fmt.Sprint(codeRole, in.attempts)
	})
	// An error is expected if an earlier run has succeeded. The end shows whether a device has joined.
	roster.Invite(d.ctx, string(d.rosterDir), zyre.Config{Logger: d.log}, invitedName, []string{"sensor", role}, func(shown roster.Invitation) {
		d.note(func() { in.code = shown.Code })
	})
	d.note(func() { in.code = "" })
}

// join tries the open code until the device has a roster, or its program ends.
func (d *device) join() {
	for ; d.ctx.Err() == nil; clock.Sleep(d.ctx, 5*time.Second) {
		var code string
		d.locked(func() { code = d.club.invitation.code })
		if code == "" {
			continue
		}
		if self, err := roster.Join(d.ctx, string(d.rosterDir), code, zyre.Config{Logger: d.log}); err == nil {
			d.note(func() { d.club.admit(self.Key, self.Roles) })
			return
		}
	}
}

// interruptInvitation stops one side while both devices are joining. Slow links make each step long enough to interrupt.
func (c *club) interruptInvitation(rng *rand.Rand) {
	setLinks(c.lan, c.hosts, zyretest.Link{Delay: 20 * time.Millisecond, Jitter: 20 * time.Millisecond})
	victim := c.hosts[pick(rng, ownerHost, founders, founders+1)]
	if rng.IntN(2) == 0 {
		c.awaitAdmission()
		time.Sleep(time.Duration(rng.Int64N(int64(2*time.Second) >> rng.IntN(6))))
	} else {
		time.Sleep(time.Duration(rng.Int64N(int64(3 * time.Second))))
	}
	pick(rng, victim.Kill, victim.PowerOff, victim.Stop)()
	time.Sleep(time.Duration(rng.Int64N(int64(5 * time.Second))))
	victim.Start()
}

// awaitAdmission returns as soon as the owner has signed a roster with an invited key.
func (c *club) awaitAdmission() {
	for range 1000 {
		time.Sleep(10 * time.Millisecond)
		var isAdmitted bool
		c.locked(func() { isAdmitted = len(c.invitation.admitted) > 0 })
		if isAdmitted {
			return
		}
	}
	c.broken("no device is admitted on a network without faults")
}

// countInvited checks the invited members of a roster.
func (c *club) countInvited(r *rosterfile.Roster) {
	for _, m := range r.Members {
		c.admit(m.Key, m.Roles)
	}
}

func (c *club) admit(key curve.Key, roles []string) {
	for _, role := range roles {
		if !strings.HasPrefix(role, codeRole) {
			continue
		}
		if first, isUsed := c.invitation.admitted[role]; isUsed && first != key {
			c.broken("%s has admitted two keys", role)
		}
		c.invitation.admitted[role] = key
	}
}
