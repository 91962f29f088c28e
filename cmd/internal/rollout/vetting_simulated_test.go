package rollout

import (
	"context"
	"encoding/json"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// An olderDevice answers like a receiver of release 0.7.0 that has one file.
type olderDevice struct {
	host
	record engine.Record
	isBusy atomic.Bool

	hidesOrder bool         // like release 0.6.0
	failures   atomic.Int32 // number of queries with OrderOnly that will fail
}

func (d *olderDevice) join(lan *zyretest.LAN) {
	d.order = OrdersGroup
	d.start(lan, zyre.Config{Name: "lamp"}, Runs, func(ctx context.Context) error {
		_, err := d.mesh.Serve(access.ResultsService, d.serve)
		<-ctx.Done()
		return err
	})
}

func (d *olderDevice) judge(file engine.File, offer engine.Offer) engine.Result {
	offer.Only = engine.Issued{}
	if _, err := d.record.Accept(file.SHA256, &offer, engine.Source{}); err != nil {
		return engine.Result{State: engine.Conflict, Reason: err.Error()}
	}
	return engine.Result{State: engine.OK}
}

func (d *olderDevice) serve(_ context.Context, call *service.Request) ([]byte, error) {
	req := check.Must(parseRequest(call.Body))
	if req.OrderOnly && d.failures.Add(-1) >= 0 {
		return nil, service.Fail(codeMalformed, "failed")
	}
	if !req.Inventory {
		return json.Marshal([]engine.Update{{Result: d.judge(req.Files[0], *req.Offers[0])}})
	}
	if d.isBusy.Load() {
		return nil, service.ErrBusy
	}
	item := engine.Item{File: engine.File{Name: "fw", SHA256: d.record.SHA256}}
	if !d.hidesOrder {
		item.Seen = d.record.Seen
	}
	return Encode(Inventory{Files: []engine.Item{item}}), nil
}

func TestALateDeviceWithoutAHistoryRevealsARestore(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
		gw.publish(t, "fw", "v1")
		files := check.Must(gw.numbers.refresh(t.Context(), false))
		forgotten := gw.numbers.offers(files)[0].Stamp + "0"
		digest := strings.Repeat("a", 64)
		lamp := &olderDevice{hidesOrder: true, record: engine.Record{SHA256: digest, Stamp: forgotten, Seen: engine.History(forgotten)}}
		lamp.failures.Store(1)
		lamp.join(lan)
		time.Sleep(2 * time.Second)
		c := client{mesh: gw.mesh, runID: "run", publisher: gw.numbers, isSelective: true}
		for _, isExpected := range []bool{false, true} {
			req := Request{Files: files, Expected: isExpected}
			check.NoError(t, c.query(t.Context(), engine.Identity{ID: lamp.mesh.Node().ID()}, req, func(engine.File, engine.Result) {}))
			check.Equal(t, "unchecked after a failure", gw.numbers.targets(files)[0].IsUnchecked, isExpected)
		}
		time.Sleep(time.Minute)
		target := gw.numbers.targets(files)[0]
		check.Equal(t, "unchecked after the retry", target.IsUnchecked, false)
		check.Equal(t, "the suspects", target.Account.Suspects, digest[:16])
		check.Equal(t, "the stored account", check.Must(gw.numbers.ledger.peek()).Entries[0].Account, target.Account)
	})
}

func TestARestoredGatewayDoesNotDowngradeAnOlderDevice(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
		gw.publish(t, "fw", "v1")
		check.Must(gw.numbers.refresh(t.Context(), false))
		gw.Stop()
		lamp := &olderDevice{}
		gw.numbers.ledger.update(t.Context(), func(l *engine.Ledger) {
			forgotten := l.Origin + ":9"
			lamp.record = engine.Record{SHA256: "v3", Stamp: engine.Stamp(forgotten), Seen: engine.History(forgotten)}
			l.Retire(newOrigin()) // Another offer has detected the restore.
		})
		lamp.join(lan)
		gw.Start()
		time.Sleep(2 * time.Second)
		gw.publish(t, "fw", "v2")
		files := check.Must(gw.numbers.refresh(t.Context(), false))

		var pushed engine.Result
		push := func() error {
			c := client{mesh: gw.mesh, runID: "run", publisher: gw.numbers}
			return c.query(t.Context(), engine.Identity{ID: lamp.mesh.Node().ID()}, Request{Files: files}, func(_ engine.File, r engine.Result) { pushed = r })
		}
		pull := func() ([]byte, error) {
			return lamp.mesh.Call(t.Context(), access.ResultsService, Encode(files[0]), service.To(gw.mesh.Node().ID()))
		}
		lamp.isBusy.Store(true)
		_, err := pull()
		check.Equal(t, "both fail without an inventory", err != nil && push() != nil, true)
		lamp.isBusy.Store(false)

		var pulled engine.Offer
		check.NoError(t, json.Unmarshal(check.Must(pull()), &pulled))
		check.Equal(t, "the offer that it fetches", lamp.judge(files[0], pulled).State, engine.Conflict)
		check.NoError(t, push())
		check.Equal(t, "the reason", pushed.Reason, engine.ErrForgotten.Error())
		check.Equal(t, "recorders learn of the restore", gw.numbers.targets(files)[0].Account.Last != "", true)

		original := gw.numbers.offers(files)[0]
		gw.publish(t, "fw", "v4")
		replaced := files[0]
		files = check.Must(gw.numbers.refresh(t.Context(), false))
		for offer, want := range map[*engine.Offer]error{nil: nil, original: errOfferChanged} {
			_, err = gw.numbers.vet(t.Context(), engine.Identity{}, replaced, offer, nil)
			check.Equal(t, "vetting a replaced version", err, want)
		}
		check.NoError(t, push())
		check.Equal(t, "after the repair", pushed.State, engine.OK)
	})
}

func TestAProbeFindsThePublicationAndChangesNothing(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: succeed}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Stay: true})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		files := check.Must(gw.numbers.refresh(t.Context(), false))
		own := gw.numbers.offers(files)[0].Stamp
		peer := engine.Identity{ID: lamp.mesh.Node().ID()}
		for _, stamp := range []engine.Stamp{own + "0", "B:1", own} {
			check.Equal(t, string(stamp), check.Must(gw.numbers.probe(t.Context(), peer, files[0], stamp)), stamp == own)
		}
		lamp.expectRuns(t, "v1")
	})
}
