package rollout

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// fake starts a receiver called lamp whose answers come from the test.
func fake(lan *zyretest.LAN, answer func(Request) (string, error)) *host {
	return serve(lan, "lamp", Runs, access.ResultsService, func(_ context.Context, call *service.Request) ([]byte, error) {
		req, err := parseRequest(call.Body)
		if err != nil {
			return nil, err
		}
		piece, err := answer(req)
		return []byte(piece), err
	})
}

// startLegacy starts a program that receives files with package content alone.
func startLegacy(lan *zyretest.LAN, name string, opt content.Options) *host {
	h := new(host)
	h.start(lan, zyre.Config{Name: name}, "", func(ctx context.Context) error {
		opt.Inbox = h.dir
		c, err := content.Attach(h.mesh.Node(), opt)
		if err != nil {
			return err
		}
		<-ctx.Done()
		return c.Close(context.Background())
	})
	return h
}

func TestEveryMemberOfARoleGetsAVerdict(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw publish fw", "gw", "s1 sensor", "s2 sensor", "s3 sensor", "s4 sensor", "other")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		claimsAnotherName := roster.Config("s1")
		claimsAnotherName.Name = "s3"
		(&device{cfg: claimsAnotherName, command: succeed}).start(lan)
		(&device{cfg: roster.Config("s2")}).start(lan)
		startPublisher(lan, roster.Config("s4"), Plan{})
		picky := (&device{cfg: roster.Config("other"), command: succeed, options: content.Options{From: []string{"s1"}}}).start(lan)
		gw := startPublisher(lan, roster.Config("gw"), Plan{Expect: []string{"sensor", "s1"}, Wait: 30 * time.Second})
		gw.publish(t, "fw", "v1")
		gw.run(5 * time.Second)
		if got := gw.tracker.Waiting(time.Now()); !slices.Equal(got, []string{"s3", "s4"}) {
			t.Errorf("waiting for %v", got)
		}
		gw.expectVerdicts(t, "CONFIRMED s1", "CONFIRMED s2", "MISSING s3 is not here",
			"MISSING s4 is here, but does not receive files: start zyre receive on that host")
		expectReports(t, gw.news, "CONFIRMED s1", "CONFIRMED s2")
		picky.expectRuns(t, "")

		// A new roster is applied by the next Look.
		roster.SetRules("gw publish *")
		time.Sleep(3 * time.Second)
		wasReady := gw.tracker.IsReady()
		gw.run(lookInterval)
		if wasReady || !gw.tracker.IsReady() {
			t.Errorf("ready before Look: %v; after: %v", wasReady, gw.tracker.IsReady())
		}
		if _, err := NewTracker(t.Context(), gw.mesh, Plan{Expect: []string{"sensors"}}); err == nil {
			t.Error("an unknown role is accepted")
		}
	})
}

func TestARebootedDeviceReplacesItsSilentNode(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: slowly(8*time.Second, nil)}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}, Wait: time.Minute})
		gw.publish(t, "fw", "v1")
		gw.run(2 * time.Second)
		lamp.PowerOff()
		gw.run(10 * time.Second)
		lamp.Start()
		if took := gw.finish(t); took > 15*time.Second {
			t.Errorf("the publisher waited for %v", took)
		}
		gw.expectVerdicts(t, "CONFIRMED lamp")
		if n := len(gw.tracker.pollers); n != 1 {
			t.Errorf("%d pollers for one receiver", n)
		}
	})
}

func TestAnInterruptedPublisherReportsTheRunningCommand(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		(&device{command: slowly(time.Minute, nil)}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		if gw.tracker.IsReady() {
			t.Error("the tracker is ready without files")
		}
		gw.publish(t, "a", "v1")
		gw.publish(t, "b", "v1")
		gw.run(5 * time.Second)
		gw.tracker.Stop()
		expectReports(t, gw.tracker.Verdicts(), "MISSING lamp a (and 1 more): its command has not finished")
	})
}

func TestAReceiverThatShutsDownHasNoRunningCommand(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		fake(lan, func(Request) (string, error) { return `[{"index":0,"state":"waiting"}]`, nil })
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "MISSING lamp fw: its command had not finished")
	})
}

func TestASlowAnswerDoesNotTimeOut(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		fake(lan, func(Request) (string, error) {
			time.Sleep(30 * time.Second)
			return `[{"index":0,"state":"ok","earlier":true}]`, nil
		})
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		if r := gw.news[0]; r.Files != 1 || r.Earlier != 1 {
			t.Errorf("the confirmation is %+v", r)
		}
	})
}

func TestQueriesBackOffUntilAFileIsSent(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		asked := make(chan time.Time, 100)
		lamp := fake(lan, func(Request) (string, error) {
			asked <- time.Now()
			return "", errors.New("out of order")
		})
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.run(lookInterval)
		time.Sleep(4 * time.Minute)
		last := <-asked
		for i := range 13 {
			at := <-asked
			want := min(50*time.Millisecond<<i, time.Minute)
			if gap := at.Sub(last); gap < want || gap > want+20*time.Millisecond {
				t.Errorf("pause %d is %v, want %v", i, gap, want)
			}
			last = at
		}
		gw.tracker.Note(&content.Event{Kind: content.Sent, Peer: lamp.mesh.Node().ID()})
		time.Sleep(time.Second)
		if len(asked) != 1 {
			t.Errorf("%d queries after the file was sent", len(asked))
		}
	})
}

func TestManyFilesAreSplitIntoQueries(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := fake(lan, func(req Request) (string, error) {
			var updates []string
			for i := range req.Files {
				updates = append(updates, fmt.Sprintf(`{"index":%d,"state":"ok"}`, i))
			}
			return "[" + strings.Join(updates, ",") + "]", nil
		})
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		for i := range 257 {
			gw.publish(t, strconv.Itoa(i), "v1")
		}
		gw.expectVerdicts(t, "CONFIRMED lamp")
		if reports, err := await(t, gw, lamp); err != nil || reports[0].Files != 257 {
			t.Errorf("Await returns %+v, %v", reports, err)
		}
	})
}

func TestLegacyReceivers(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		offered := func(name string, err error) *host {
			return serve(lan, name, "", content.OfferService, func(context.Context, *service.Request) ([]byte, error) { return nil, err })
		}
		accepts := offered("accepts", nil)
		offered("refuses", service.Fail(409, "content: disk full"))
		library := startLegacy(lan, "library", content.Options{})
		startLegacy(lan, "picky", content.Options{Ask: func(context.Context, content.Event) bool { return false }})
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"accepts", "refuses", "library", "picky"}})
		gw.publish(t, "fw", "v1")
		gw.run(5 * time.Second)
		gw.expectVerdicts(t, "CONFIRMED accepts", "CONFIRMED library", "FAILED picky fw: the client did not store the file", "FAILED refuses fw: disk full")
		for h, want := range map[*host]bool{library: true, accepts: false} {
			if p, _ := gw.mesh.Node().Peer(h.mesh.Node().ID()); hasConnected(gw.tracker, &p) != want {
				t.Errorf("%s has connected: want %v", p.Name, want)
			}
		}
	})
}

func TestALegacyReceiverIsNotConfirmedDuringItsTransfer(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := startLegacy(lan, "lamp", content.Options{})
		gw := startPublisher(lan, zyre.Config{}, Plan{Expect: []string{"lamp"}, Wait: 5 * time.Second})
		lan.SetLink(gw.Host, lamp.Host, zyretest.Link{Rate: 50_000})
		check.NoError(t, gw.content.PublishReader(io.LimitReader(rand.Reader, 1_500_000), "fw"))
		if took := gw.finish(t); took < 20*time.Second {
			t.Errorf("finished after %v", took)
		}
		gw.expectVerdicts(t, "CONFIRMED lamp")
	})
}

func await(t *testing.T, gw *publisher, lamp *host) ([]Report, error) {
	peer, _ := gw.mesh.Node().Peer(lamp.mesh.Node().ID())
	return NewOne(gw.mesh, gw.numbers).Await(t.Context(), &peer)
}

func TestAwait(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		answers := make(chan string, 1)
		lamp := fake(lan, func(Request) (string, error) { return <-answers, nil })
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		if _, err := await(t, gw, lamp); err == nil {
			t.Error("Await succeeded without files")
		}
		gw.publish(t, "a", "v1")
		gw.publish(t, "b", "v1")
		const first = `[{"index":0,"state":"ok"},`
		failure := func(exit int, reason string) []Report {
			return []Report{{Type: Failed, Command: true, File: "b", Exit: exit, Reason: reason}}
		}
		for answer, want := range map[string]struct {
			reports []Report
			err     string
		}{
			first + `{"index":1,"state":"ok","earlier":true}]`:             {reports: []Report{{Type: Confirmed, Command: true, Files: 2, Earlier: 1}}},
			first + `{"index":1,"state":"failed","exit":3,"reason":"no"}]`: {reports: failure(3, "no")},
			first + `{"index":1,"state":"new","reason":"no"}]`:             {reports: failure(0, "no")},
			first + `{"index":1,"state":"waiting"}]`:                       {err: "no result for b"},
			first + `{"index":2,"state":"ok"}]`:                            {err: "no result for b\nmalformed response: file index 2 is out of range"},
			first + `{"index":-1,"state":"ok"}]`:                           {err: "no result for b\nmalformed response: file index -1 is out of range"},
			first:                                                          {err: "no result for a\nmalformed response: unexpected end of JSON input"},
			"":                                                             {err: "no result for a"},
		} {
			answers <- answer
			reports, err := await(t, gw, lamp)
			text := ""
			if err != nil {
				text = err.Error()
			}
			if !slices.Equal(reports, want.reports) || text != want.err {
				t.Errorf("%s: got %+v, %v", answer, reports, err)
			}
		}
	})
}

func TestAwaitDoesNotWaitForAnAbsentFile(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: succeed}).start(lan)
		gw := newProbe(lan)
		c, err := content.Attach(gw.mesh.Node(), content.Options{Unlisted: true, Quiet: -1})
		check.NoError(t, err)
		defer c.Close(t.Context())
		check.NoError(t, c.PublishReader(strings.NewReader("v1"), "fw"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		peer, _ := gw.mesh.Node().Peer(lamp.mesh.Node().ID())
		numbers, err := NewPublisher(gw.mesh, c, Publishing{Dir: gw.dir})
		check.NoError(t, err)
		defer numbers.Close()
		if _, err := NewOne(gw.mesh, numbers).Await(ctx, &peer); err == nil || ctx.Err() != nil {
			t.Errorf("got %v", err)
		}
	})
}

func hasConnected(t *Tracker, p *zyre.Peer) bool {
	return t.statusOf(Identify(t.node, p)).HasSubscribed
}
