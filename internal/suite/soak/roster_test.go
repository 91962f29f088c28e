//go:build long

package soak

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var rosterSeeds = flag.Uint64("roster-seeds", long.Pick[uint64](1, 4), "number of seeds for TestRoster")

// The hosts of a club. The first three vote on its lease. Two more come with an invitation.
const (
	ownerHost = iota
	gatewayHost
	rogueHost // runs a program that checks nothing
	sensorHost
	spareHost // runs such a program in some seeds
	founders
)

var founderNames = [founders]string{meshtest.Owner, "gw", "x1", "s1", "s2"}

// club is a world whose members have a roster. world.mu guards its fields.
type club struct {
	*world
	images     *meshtest.Roster // contains the initial directories of the founding members
	layer      clubLayer
	invitation *invitation // nil if nobody is invited

	runs     []*device              // of all hosts, including those that have stopped
	editions []edition              // of the rules
	serials  map[string]uint64      // the highest that a node or a directory has had
	authors  map[string]author      // of entries and files, by their names
	done     map[operation]struct{} // what has succeeded since the last change
	isFinal  bool                   // the owner has been asked to make its last change
	hasEnded bool                   // the owner has made its last change
}

// device is one run of the program of a host in a club.
type device struct {
	*member
	club      *club
	rosterDir rosterfile.Dir
	name      string
	key       curve.Key
	guard     *access.Guard // nil if the program checks nothing

	// world.mu guards the fields below.
	periods    []rosterPeriod // the rosters that the node has had
	serial     uint64         // of the last one
	entries    map[string]bool
	blindUntil time.Time // until then, the map may have received entries that the test did not observe
	isWatching bool
	isGone     bool
}

// TestRoster changes a roster while all members attempt every action and the network fails. No node allows an
// action that its current roster denies. No node or directory reverts to an older roster, and an invitation
// code admits one key. In the end, all members have the same roster, and every allowed action succeeds.
func TestRoster(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+*rosterSeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) { playClub(t, lan, seed) })
			if t.Failed() {
				t.Logf("this package needs the flags -first %d -roster-seeds 1 for that", seed)
			}
		})
	}
}

func playClub(t *testing.T, lan *zyretest.LAN, seed uint64) {
	rng := rand.New(rand.NewPCG(seed, 0))
	c := &club{
		world:   &world{t: t, lan: lan, seed: seed, began: time.Now(), pace: time.Second},
		serials: map[string]uint64{},
		authors: map[string]author{},
		done:    map[operation]struct{}{},
	}
	c.images = meshtest.NewRoster(t, c.newRules(rng, nil), "gw gateway", "x1 sensor", "s1 sensor", "s2 sensor")
	// To save CPU time, each seed runs calls and one other layer, and only a few include an invitation.
	c.layer = clubLayers[seed%uint64(len(clubLayers))]
	if seed%7 == 3 {
		c.invitation = newInvitation()
	}
	for range founders {
		c.addHost()
	}
	if c.invitation != nil {
		c.addHost()
		c.addHost()
		c.interruptInvitation(rng)
	}
	lan.Chaos(20*time.Second, zyretest.AllFaults)
	c.locked(func() { c.isFinal = true })
	c.await("the members do not agree", c.disagreement)
	c.locked(func() { clear(c.done) })
	c.await("what the rules allow does not succeed", c.undone)
}

// await waits up to five minutes for problem to stop reporting an error.
func (c *club) await(what string, problem func() error) {
	var err error
	for range 300 {
		synctest.Sleep(time.Second)
		c.locked(func() { err = problem() })
		if err == nil || c.t.Failed() {
			return
		}
	}
	c.broken("%s: %v", what, err)
}

func (c *club) addHost() {
	host := len(c.hosts)
	c.hosts = append(c.hosts, c.lan.Host(fmt.Sprint("h", host), func(ctx context.Context, dir string) error {
		age := time.Since(c.began)
		m := &member{
			world: c.world, host: host, dir: dir,
			run: fmt.Sprintf("h%d@%d", host, age.Microseconds()),
			rng: rand.New(rand.NewPCG(c.seed, uint64(age))),
		}
		m.ctx, m.end = context.WithCancel(ctx)
		d := &device{member: m, club: c, rosterDir: rosterfile.Dir(filepath.Join(dir, "roster")), entries: map[string]bool{}}
		defer d.close()
		err := d.open()
		if err == nil {
			<-m.ctx.Done()
		}
		return err
	}))
}

func (d *device) isRogue() bool {
	return d.host == rogueHost || d.host == spareHost && d.seed%3 == 1 && d.club.invitation == nil
}

func (d *device) open() error {
	if err := d.installRoster(); err != nil || !d.rosterDir.IsMember() {
		return err
	}
	stored, err := d.rosterDir.Load()
	if err != nil {
		return err
	}
	cert, err := curve.Load(filepath.Join(string(d.rosterDir), "key_secret"))
	if err != nil {
		return err
	}
	d.key = cert.PublicKey()
	self, isListed := stored.Policy.Member(d.key)
	if !isListed {
		return nil // a member that knows of its removal does not start
	}
	d.name = self.Name
	d.note(func() { d.hasSerial(stored.Serial) })
	if err := d.startNode(); err != nil {
		return err
	}
	if d.mesh, err = service.Attach(d.node, service.Options{Logger: d.log}); err != nil {
		return err
	}
	d.atEnd(d.mesh.Close)
	d.note(func() { d.club.runs = append(d.club.runs, d) })
	if d.host == ownerHost {
		d.keepChangingRoster()
	}
	d.persist(d.serveReboot)
	d.every(1, d.callReboot)
	d.club.layer.start(d)
	return nil
}

// installRoster gives a host its roster at its first start.
func (d *device) installRoster() error {
	if d.rosterDir.IsMember() {
		return nil
	}
	if d.host >= founders {
		d.join()
		return nil
	}
	return os.Rename(d.club.images.Dir(founderNames[d.host]), string(d.rosterDir))
}

func (d *device) startNode() (err error) {
	if *verbose {
		d.log = slog.New(slog.NewTextHandler(d.t.Output(), &slog.HandlerOptions{Level: slog.LevelDebug})).With("run", d.run)
	}
	if d.isRogue() {
		return d.startRogue()
	}
	log := slog.Handler(serialLog{d})
	if d.log != nil {
		log = slog.NewMultiHandler(log, d.log.Handler())
	}
	cfg := zyre.Config{ID: hostID(d.host), Discard: true, Logger: slog.New(log)}
	if d.node, err = roster.Start(d.ctx, string(d.rosterDir), cfg); err != nil {
		return err
	}
	d.atEnd(d.node.Close)
	d.guard = hooks.Guard(d.node)
	d.followRosters()
	return nil
}

func (d *device) close() {
	d.member.close()
	d.locked(func() {
		d.isGone = true
		d.blindUntil = time.Now()
	})
}

// running returns the devices whose programs run, and whose keys are listed.
func (c *club) running(listed *rosterfile.Roster) (devices []*device) {
	for _, d := range c.runs {
		if _, ok := listed.Policy.Member(d.key); ok && d.ctx.Err() == nil {
			devices = append(devices, d)
		}
	}
	return devices
}

// newest returns the roster in the owner's directory.
func (c *club) newest() (*rosterfile.Roster, error) {
	for _, d := range c.runs {
		if d.host == ownerHost && d.ctx.Err() == nil {
			return d.rosterDir.Load()
		}
	}
	return nil, errors.New("the owner does not run")
}

// disagreement returns an error unless all members run, have the owner's last roster in their nodes and
// directories, and see exactly each other. It calls into the nodes, which are idle at that time.
func (c *club) disagreement() error {
	newest, err := c.newest()
	if err != nil {
		return err
	}
	devices := c.running(newest)
	switch {
	case !c.hasEnded:
		return errors.New("the owner has not made its last change")
	case c.invitation != nil && newest.Find(invitedName) < 0:
		return errors.New("no device has joined")
	case len(devices) != len(newest.Members):
		return fmt.Errorf("%d of %d members run", len(devices), len(newest.Members))
	}
	for _, d := range devices {
		if d.guard != nil {
			err = errors.Join(err, d.differenceFrom(newest))
		}
	}
	return err
}
