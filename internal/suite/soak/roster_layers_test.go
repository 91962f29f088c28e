//go:build long

package soak

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

// An operation is a kind of action by one member. An object that ends with a slash covers everything below it.
type operation struct {
	member string
	verb   access.Verb
	object string
}

// author records who created a request, response, entry or file, so that the test need not trust what a node reports.
type author struct {
	*device
	at time.Time
}

// sign returns a new name that begins with prefix, and records the device as its author.
func (d *device) sign(prefix string) (name string) {
	d.locked(func() {
		name = fmt.Sprint(prefix, len(d.club.authors))
		d.club.authors[name] = author{d, time.Now()}
	})
	return name
}

// A clubLayer is a workload that tries a verb with some objects, whatever the rules say.
type clubLayer struct {
	start   func(*device)
	verb    access.Verb
	objects []string
}

var clubLayers = []clubLayer{
	{func(d *device) { d.persist(d.useMap) }, access.Write, []string{"state/{name}/", "state/settings/", "state/s1/"}},
	{func(d *device) { d.persist(d.useLetters) }, access.Call, []string{"print"}},
	{func(d *device) { d.persist(d.useFiles) }, access.Publish, []string{"logs/{name}/", "firmware/"}},
	{(*device).useLease, access.Hold, []string{"job"}},
}

// operations returns what the device tries in the layer of its club.
func (d *device) operations() (operations []operation) {
	for _, object := range d.club.layer.objects {
		operations = append(operations, operation{d.name, d.club.layer.verb, strings.ReplaceAll(object, "{name}", d.name)})
	}
	return operations
}

// undone returns an error unless every permitted action of every member has succeeded.
func (c *club) undone() error {
	newest, err := c.newest()
	if err != nil {
		return err
	}
	for _, d := range c.running(newest) {
		for _, operation := range append(d.operations(), operation{d.name, access.Call, "reboot"}, operation{d.name, access.Serve, "reboot"}) {
			if _, isDone := c.done[operation]; !isDone && c.allows(newest.Policy, d.key, operation.verb, operation.object) {
				err = errors.Join(err, fmt.Errorf("%v", operation))
			}
		}
	}
	return err
}

// witness checks an action that takes effect on this device. The device authorized it at the time since or later.
func (d *device) witness(since time.Time, actor *device, verb access.Verb, object string) {
	if d.guard != nil && !d.hasAllowed(since, actor.key, verb, object) {
		d.broken("%s lets %s %s %s against its roster", d.run, actor.name, verb, object)
	}
	d.succeeded(actor, verb, object)
}

// succeeded records an action of another member at a device that checks.
func (d *device) succeeded(actor *device, verb access.Verb, object string) {
	if strings.Contains(object, "/") {
		object = path.Dir(object) + "/"
	}
	if d.guard != nil && actor.key != d.key {
		d.club.done[operation{actor.name, verb, object}] = struct{}{}
	}
}

// persist calls work repeatedly, a second apart. Only a denial by the rules may make it fail.
func (d *device) persist(work func(rng *rand.Rand) error) {
	rng := rand.New(rand.NewPCG(d.rng.Uint64(), 0))
	d.work.Go(func() {
		for ; d.ctx.Err() == nil; clock.Sleep(d.ctx, time.Second) {
			d.tolerate(work(rng))
		}
	})
}

func (d *device) tolerate(err error) {
	if err != nil && !errors.Is(err, roster.ErrDenied) {
		d.note(func() { d.broken("%s: %v", d.run, err) })
	}
}

// repeat tries the operations in turn, with new names, until the program ends.
func (d *device) repeat(rng *rand.Rand, pause time.Duration, act func(name string) error) {
	operations := d.operations()
	for n := rng.IntN(len(operations)); d.ctx.Err() == nil; n++ {
		d.tolerate(act(d.sign(operations[n%len(operations)].object)))
		clock.Sleep(d.ctx, time.Duration(rng.Int64N(int64(2*pause))))
	}
}

// serveReboot has a slow handler, so that calls wait while the rules change.
func (d *device) serveReboot(*rand.Rand) error {
	_, err := d.mesh.Serve("reboot", func(ctx context.Context, r *service.Request) ([]byte, error) {
		d.note(func() { d.witness(time.Now(), d.club.authors[string(r.Body)].device, access.Call, "reboot") })
		clock.Sleep(ctx, time.Second)
		return []byte(d.sign("answer")), nil
	}, service.Parallel(1), service.Waiting(4))
	if err == nil {
		<-d.ctx.Done()
	}
	return err
}

func (d *device) callReboot(rng *rand.Rand, n int) {
	ctx, cancel := context.WithTimeout(d.ctx, 4*time.Second)
	defer cancel()
	opts := []service.CallOption{service.NoWait()}
	if n%2 > 0 {
		opts = append(opts, service.To(hostID(rng.IntN(founders))))
	}
	began := time.Now()
	if answer, err := d.mesh.Call(ctx, "reboot", []byte(d.sign("call")), opts...); err == nil {
		d.note(func() { d.witness(began, d.club.authors[string(answer)].device, access.Serve, "reboot") })
	}
}

func (d *device) useLetters(rng *rand.Rand) error {
	box, err := letters.Open(d.mesh, filepath.Join(d.dir, "box.db"), letters.Options{Logger: d.log})
	if err != nil {
		return err
	}
	defer box.Close(context.Background())
	handle := func(ctx context.Context, l *letters.Delivery) ([]byte, error) {
		d.note(func() { d.witness(time.Now(), d.club.authors[string(l.Body)].device, access.Call, "print") })
		clock.Sleep(ctx, time.Second)
		return nil, nil
	}
	isReceiving := false
	for ; d.ctx.Err() == nil; clock.Sleep(d.ctx, time.Duration(rng.Int64N(int64(5*time.Second)))) {
		if !isReceiving {
			err := box.Receive("print", handle)
			d.tolerate(err)
			isReceiving = err == nil
		}
		to := hostID(pick(rng, ownerHost, gatewayHost, sensorHost))
		_, err := box.Post(d.ctx, letters.Letter{To: to, Service: "print", Body: []byte(d.sign("letter"))})
		d.tolerate(err)
	}
	return nil
}

func (d *device) useMap(rng *rand.Rand) error {
	since := time.Now()
	state, err := shared.Open(d.ctx, d.mesh, "state", shared.Options{Logger: d.log})
	if err != nil {
		return nil // its peers have left before they have answered
	}
	defer state.Close(context.Background())
	d.work.Go(func() {
		for change := range state.Watch(d.ctx, "") {
			d.note(func() {
				if change.Ready {
					d.isWatching = true
					d.blindUntil = time.Now()
				}
				if d.isWatching {
					since = time.Now()
				}
				if change.New != nil {
					d.checkEntry(since, "state/"+change.Key)
				}
			})
		}
	})
	d.repeat(rng, time.Second, func(name string) error {
		return state.Set(d.ctx, strings.TrimPrefix(name, "state/"), []byte("on"))
	})
	return nil
}

// checkEntry checks an entry that the device has stored: a member that has it must have been
// allowed to write it, or to keep the map.
func (d *device) checkEntry(since time.Time, name string) {
	by := d.club.authors[name]
	d.entries[name] = true
	d.succeeded(by.device, access.Write, name)
	couldGive := func(giver *device) bool {
		isBlind := !giver.isGone && (!giver.isWatching || giver.ctx.Err() != nil)
		mayHave := giver.entries[name] || isBlind || !giver.blindUntil.Before(by.at)
		isSource := giver == by.device || giver.host != d.host && mayHave
		return isSource && d.hasAllowed(since, giver.key, access.Write, name)
	}
	if d.guard != nil && !slices.ContainsFunc(d.club.runs, couldGive) {
		d.broken("%s stores the entry %s of %s against its roster", d.run, name, by.name)
	}
}

func (d *device) useFiles(rng *rand.Rand) error {
	opts := content.Options{Inbox: filepath.Join(d.dir, "in"), Outbox: filepath.Join(d.dir, "out"), Logger: d.log}
	if err := errors.Join(os.MkdirAll(opts.Inbox, 0o700), os.MkdirAll(opts.Outbox, 0o700)); err != nil {
		return err
	}
	if d.host != gatewayHost && d.host != ownerHost {
		opts.Inbox = "" // each receiver costs a handshake with each publisher
	}
	opts.Notify = func(ev content.Event) {
		if ev.Kind == content.Delivered {
			d.note(func() { d.witness(time.Now(), d.club.authors[ev.File.Path].device, access.Publish, ev.File.Path) })
		}
	}
	files, err := content.Attach(d.node, opts)
	if err != nil {
		return err
	}
	defer files.Close(context.Background())
	d.repeat(rng, 3*time.Second, func(name string) error {
		return files.PublishReader(strings.NewReader(name), name)
	})
	return nil
}

func (d *device) useLease() {
	if d.host <= rogueHost {
		d.persist(d.vote)
	}
	if d.isRogue() {
		d.askForPromises()
	} else {
		d.persist(d.holdLease)
	}
}

func (d *device) vote(*rand.Rand) error {
	voter, err := lease.Vote(d.mesh, "job", filepath.Join(d.dir, "votes"))
	if err != nil {
		return err
	}
	<-d.ctx.Done()
	return voter.Close(context.Background())
}

// holdLease checks that a term begins with a quorum of voters that may vote.
func (d *device) holdLease(rng *rand.Rand) error {
	const longestRound = 1800 * time.Millisecond
	voters := []zyre.ID{hostID(ownerHost), hostID(gatewayHost), hostID(rogueHost)}
	job, err := lease.Open(d.mesh, "job", lease.Options{Voters: voters, Logger: d.log})
	if err != nil {
		return err
	}
	defer job.Close(context.Background())
	term, err := job.Hold(d.ctx)
	if err != nil {
		return err
	}
	d.note(func() {
		d.witness(time.Now(), d, access.Hold, "job")
		d.club.done[operation{d.name, access.Hold, "job"}] = struct{}{}
		counted := map[curve.Key]bool{}
		for _, voter := range d.club.runs {
			if voter.host <= rogueHost && d.hasAllowed(time.Now().Add(-longestRound), voter.key, access.Vote, "job") {
				counted[voter.key] = true
			}
		}
		if len(counted) < 2 {
			d.broken("%s begins a term, although its roster lets %d of 3 voters vote", d.run, len(counted))
		}
	})
	clock.Sleep(term.Context(), time.Second)
	err = term.Close(d.ctx)
	clock.Sleep(d.ctx, time.Duration(rng.Int64N(int64(8*time.Second))))
	return err
}
