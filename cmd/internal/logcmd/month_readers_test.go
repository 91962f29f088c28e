//go:build long

package logcmd

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// inEachStore runs a test with a new log of each kind. CI selects those of PostgreSQL by "Readers" in
// the test's name.
func inEachStore(t *testing.T, test func(t *testing.T, log *testLog, s store.Store, p *plant)) {
	for _, kind := range storeKinds {
		t.Run(kind, func(t *testing.T) {
			log := newTestLog(t, kind)
			log.with(t, true, func(s store.Store) { test(t, log, s, newPlant(1, modelStart)) })
		})
	}
}

func TestReadersAcceptCommonFormatsOfNames(t *testing.T) {
	inEachStore(t, func(t *testing.T, _ *testLog, s store.Store, p *plant) {
		for i, n := range []plantNode{
			{name: "collector"}, {id: zre.ID{1}, name: "Jose\u0301 "}, {id: zre.ID{2}, name: "JOSÉ"}, {id: zre.ID{3}, name: "日本語"},
			{id: zre.ID{0xAB}, name: "former"}, {id: zre.ID{0xAB}, name: "x'"},
		} {
			p.report(&n, zrelog.Record{Text: fmt.Sprint(i)})
		}
		var long strings.Builder // too random to be compressed
		for range 500 {
			fmt.Fprint(&long, p.random.Uint64())
		}
		p.report(&plantNode{id: zre.ID{0xEE}, name: "witness"}, zrelog.Record{Event: zrelog.Enter, Peer: zre.ID{0xFF}, Text: long.String()})
		p.deliver(t, s, 10)
		for who, want := range map[string]string{
			"José": "12", "JOSÉ": "2", "日本語 ": "3", "ab0": "45", "0": "123", "former": "4", "x'": "45",
			"": "", "日本": "", "?": "", "collector": "", "00": "", "\x00\xff": "", strings.Repeat("a", 33): "",
		} {
			page, err := s.Query(t.Context(), store.Filter{NodeNames: []string{who}, Oldest: true})
			got := ""
			for _, e := range page.Entries {
				got += e.Text
			}
			check.Equal(t, "the lines of "+who, got, want)
			check.Equal(t, who+" is unknown", errors.Is(err, store.ErrUnknownNode), want == "")
		}
	})
}

func TestReadersPageOverExcludedRecords(t *testing.T) {
	inEachStore(t, func(t *testing.T, log *testLog, s store.Store, p *plant) {
		api := p.start(plantNode{name: "api"})
		for _, text := range slices.Concat([]string{"order"}, slices.Repeat([]string{"healthz"}, 2000), []string{"order"}) {
			p.report(api, zrelog.Record{Text: text})
		}
		p.deliver(t, s, 1000)
		_, stdout, _ := clitest.Execute(t, "", log.command("query", "--json", "--not=healthz")...)
		check.Equal(t, "lines", strings.Count(stdout, "\n"), 2)
	})
}

// presentNames returns the names in the snapshot of a time.
func presentNames(t *testing.T, s store.Store, at time.Time) string {
	t.Helper()
	snap, err := s.Snapshot(t.Context(), at)
	check.NoError(t, err)
	var names []string
	for _, n := range snap.Nodes {
		names = append(names, n.Name)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestReadersSkipNodesThatHaveEnded(t *testing.T) {
	inEachStore(t, func(t *testing.T, log *testLog, s store.Store, p *plant) {
		p.start(plantNode{name: "gateway"})
		p.start(plantNode{name: "nas"})
		p.stop(p.start(plantNode{name: "late", delay: time.Second}), "goodbye")
		p.stop(p.start(plantNode{name: "mute", isMute: true}), "expired")
		killed := p.start(plantNode{name: "killed"})
		p.stop(p.start(plantNode{name: "bystander", ahead: time.Second}), "goodbye")
		p.stop(killed, "refused")
		p.reportStatus()
		p.deliver(t, s, 3)
		change := map[bool]string{true: "facts SET time = 'text'", false: "records SET attrs = '[0]'"}[log.hasBlocks()]
		log.exec(t, "UPDATE "+change+" WHERE event = 4") // Reading an Exit is now an error.
		check.Equal(t, "nodes", presentNames(t, s, p.now.Add(2*time.Hour)), "gateway nas")
	})
}

func TestReadersWeighAGoodbye(t *testing.T) {
	inEachStore(t, func(t *testing.T, _ *testLog, s store.Store, p *plant) {
		expect := func(after, want string) {
			t.Helper()
			p.deliver(t, s, 10)
			check.Equal(t, "nodes after "+after, presentNames(t, s, p.now), want)
		}
		gateway := p.start(plantNode{name: "gateway"})
		job := p.start(plantNode{name: "job"})
		during := p.now
		p.stop(job, "goodbye")
		p.report(job, zrelog.Record{Text: "stopped"})
		expect("a line during the shutdown", "gateway")
		check.Equal(t, "nodes before the goodbye", presentNames(t, s, during), "gateway job")
		p.now = p.now.Add(time.Minute)
		p.report(job, zrelog.Record{Text: "still here"})
		expect("a line that refutes the goodbye", "gateway job")
		p.stop(job, "goodbye")
		job.run = p.now.UnixNano() + 1
		p.report(job, zrelog.Record{Text: "started"})
		expect("a restart that nobody has seen", "gateway job")
		p.stop(job, "expired")
		p.start(plantNode{name: "nas"})
		p.stop(gateway, "goodbye")
		expect("the end of the only witness of a crash", "nas")
		between := p.now.Add(time.Second)
		p.now = p.now.Add(time.Minute)
		p.stop(p.start(*job), "expired")
		expect("a second crash", "nas")
		check.Equal(t, "nodes between the crashes", presentNames(t, s, between), "nas")
	})
}

func TestReadersTakeNoBackdatedLineAsASignOfLife(t *testing.T) {
	inEachStore(t, func(t *testing.T, log *testLog, s store.Store, p *plant) {
		began := p.now
		p.start(plantNode{name: "gateway"})
		p.now = began.Add(time.Hour)
		job := p.start(plantNode{name: "job"})
		p.now = began.Add(2 * time.Hour)
		p.stop(job, "expired")
		p.now = began.Add(4 * time.Hour)
		job = p.start(*job)
		other := p.start(plantNode{name: "other"})
		p.deliver(t, s, 10)
		for _, n := range []*plantNode{job, other} {
			for _, after := range []time.Duration{10 * time.Minute, 70 * time.Minute, 130 * time.Minute} {
				line := zrelog.Record{Time: began.Add(after).UnixNano(), Received: p.now.UnixNano(), Node: n.id, Name: n.name, Run: n.run, Level: zrelog.Info}
				check.NoError(t, s.Append(t.Context(), []zrelog.Record{line}))
			}
		}
		expect := func(s store.Store) {
			for after, want := range map[time.Duration]string{
				20 * time.Minute: "", 80 * time.Minute: "gateway job", 140 * time.Minute: "gateway", 5 * time.Hour: "gateway job other",
			} {
				check.Equal(t, fmt.Sprint("nodes after ", after), presentNames(t, s, began.Add(after)), want)
			}
			check.Equal(t, "links in the first run", len(check.Must(s.Snapshot(t.Context(), began.Add(80*time.Minute))).Links), 2)
		}
		expect(s)
		check.NoError(t, s.Close())
		log.downgrade(t)
		log.with(t, true, expect)
	})
}

func TestReadersKeepANodeThatOnlyOnePeerHasLost(t *testing.T) {
	inEachStore(t, func(t *testing.T, _ *testLog, s store.Store, p *plant) {
		gateway := p.start(plantNode{name: "gateway"})
		p.start(plantNode{name: "nas"})
		sensor := p.start(plantNode{name: "sensor", isMute: true})
		for _, event := range []zrelog.Event{zrelog.Exit, zrelog.Enter, zrelog.Exit} {
			p.report(gateway, zrelog.Record{Event: event, Peer: sensor.id})
		}
		camera := p.start(plantNode{name: "camera", isMute: true})
		p.start(plantNode{name: "lamp"})
		p.report(gateway, zrelog.Record{Event: zrelog.Exit, Peer: camera.id, Attrs: map[string]any{zrelog.AttrReason: "goodbye"}})
		p.deliver(t, s, 1)
		check.Equal(t, "nodes", presentNames(t, s, p.now.Add(48*time.Hour)), "camera gateway lamp nas sensor")
	})
}

func TestTraceComparesEachRunWithItsOwnClock(t *testing.T) {
	log := newTestLog(t, "SQLite")
	p := newPlant(1, time.Date(2026, 3, 1, 12, 0, 0, 0, time.Local))
	p.start(plantNode{name: "nas", id: zre.ID{0xA0}})
	for i, ahead := range []time.Duration{time.Minute, 2 * time.Second} {
		p.stop(p.start(plantNode{name: "job", id: zre.ID{0xB0 + byte(i)}, ahead: ahead}), "goodbye")
	}
	log.with(t, true, func(s store.Store) { p.deliver(t, s, 10) })
	_, stdout, _ := clitest.Execute(t, "", log.command("trace", "nas", "job")...)
	check.Equal(t, "the trace", stdout, `The clock of job B10000 is 2.0 s ± 20 ms ahead of that of nas A00000, based on one connection.
              nas           job
-- 2026-03-01 --
              run A00000    run B00000
12:00:00.001  ENTER         ENTER  +0.0 ms
12:00:00.002  ·             JOIN plant
12:00:00.004  EXIT goodbye  ·
              run A00000    run B10000
12:00:00.005  ENTER         ENTER  +0.0 ms
12:00:00.006  ·             JOIN plant
12:00:00.008  EXIT goodbye  ·
`)
	if _, _, stderr := clitest.Execute(t, "", log.command("trace", "nas", "B")...); !strings.Contains(stderr, `"B" matches 2 nodes`) {
		t.Errorf("an ambiguous prefix gives %q", stderr)
	}
}
