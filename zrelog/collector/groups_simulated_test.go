package collector_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A database is a sink that outlives its collectors.
type database struct {
	mu      sync.Mutex
	delays  map[string]time.Duration // of each line, until its first commit
	commits int                      // those with lines
	isDown  bool

	spoolErr  error
	spool     []string      // the lines that are spooled, and not yet committed
	exposure  time.Duration // the longest time until a line was spooled or committed
	isHolding bool          // the latest Append had only Status records
	misuse    []string
}

func (d *database) Append(_ context.Context, records []zrelog.Record) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isDown {
		return errors.New("the collector has crashed")
	}
	before := len(d.delays)
	d.isHolding = true
	for i := range records {
		r := &records[i]
		d.isHolding = d.isHolding && r.Event == zrelog.Status
		if _, isKnown := d.delays[r.Text]; r.Event != zrelog.Text || isKnown {
			continue
		}
		d.delays[r.Text] = time.Since(r.When())
		if len(d.spool) > 0 && d.spool[0] == r.Text {
			d.spool = d.spool[1:]
		} else {
			d.exposure = max(d.exposure, d.delays[r.Text])
		}
	}
	if len(d.spool) > 0 {
		d.misuse = append(d.misuse, "a commit lacks a spooled line")
	}
	if len(d.delays) > before {
		d.commits++
	}
	return nil
}

func (d *database) SpoolDelayed(records []zrelog.Record) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.spoolErr != nil {
		return d.spoolErr
	}
	if d.isHolding {
		d.misuse = append(d.misuse, "a spooled record has overtaken Status records")
	}
	for i := range records {
		if records[i].Event == zrelog.Text {
			d.spool = append(d.spool, records[i].Text)
			d.exposure = max(d.exposure, time.Since(records[i].When()))
		}
	}
	return nil
}

// checkSpool checks that a crash would have lost no more than without groups.
func (d *database) checkSpool(t *testing.T) {
	t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	check.Equal(t, "the longest time for which a line was only in memory", d.exposure.Truncate(20*time.Millisecond), 0)
	check.Equal(t, "broken rules", strings.Join(d.misuse, "; "), "")
}

func (d *database) setDown(isDown bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.isDown = isDown
}

// summary counts the lines with a prefix, and returns their longest delay.
func (d *database) summary(prefix string) (lines, commits int, longest time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for text, delay := range d.delays {
		if strings.HasPrefix(text, prefix) {
			lines++
			longest = max(longest, delay)
		}
	}
	return lines, d.commits, longest
}

func (d *database) lines(prefix string) int {
	lines, _, _ := d.summary(prefix)
	return lines
}

type display struct{ *database }

func (display) StoresNothing() {}

func newDatabase() *database { return &database{delays: map[string]time.Duration{}} }

func addCollector(lan *zyretest.LAN, name string, sink collector.Sink) *zyretest.Host {
	return lan.Host(name, func(ctx context.Context, _ string) error {
		c := check.Must(collector.Start(ctx, collector.Config{Sink: sink}))
		<-ctx.Done()
		_ = c.Close(ctx) // It drops what is waiting.
		return nil
	})
}

// A program logs through the slog handler.
type program struct {
	host     *zyretest.Host
	reporter *zrelog.Reporter
	warnings hosttest.Buffer
}

func addProgram(lan *zyretest.LAN, name string, o zrelog.Options) *program {
	p, started := new(program), make(chan struct{})
	o.Logger = slog.New(slog.NewTextHandler(&p.warnings, &slog.HandlerOptions{Level: slog.LevelWarn}))
	p.host = lan.Host(name, func(ctx context.Context, _ string) error {
		node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
		defer node.Close(ctx)
		p.reporter = zrelog.Attach(node, o)
		defer p.reporter.Close()
		close(started)
		<-ctx.Done()
		return nil
	})
	<-started
	return p
}

// log logs 20 lines a second.
func (p *program) log(prefix string, lines int) {
	for i := range lines {
		slog.New(p.reporter.Handler(nil)).Info(fmt.Sprint(prefix, i))
		time.Sleep(50 * time.Millisecond)
	}
}

func TestSteadyLinesAreCommittedInGroups(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		stored, shown := newDatabase(), newDatabase()
		addCollector(lan, "store", stored)
		addCollector(lan, "tail", display{shown})
		addProgram(lan, "idle", zrelog.Options{Status: 70 * time.Millisecond})
		p := addProgram(lan, "program", zrelog.Options{})
		time.Sleep(3 * time.Second)
		const lines = 300
		p.log(strings.Repeat(longLine, 3), lines) // more than a connection keeps, unless it frees what is confirmed
		time.Sleep(time.Second)
		got, commits, longest := stored.summary("")
		check.Equal(t, "stored lines", got, lines)
		check.Equal(t, "commits in 15 s, in tens", commits/10, 2)
		check.Equal(t, "longest delay", longest.Round(250*time.Millisecond), 750*time.Millisecond)
		stored.checkSpool(t)
		_, commits, longest = shown.summary("")
		check.Equal(t, "updates of the tail", commits, lines)
		check.Equal(t, "its longest delay", longest.Truncate(20*time.Millisecond), 0)
	})
}

func TestALineThatCannotBeSpooledIsNotDelayed(t *testing.T) {
	for name, sinkFor := range map[string]func(*database) collector.Sink{
		"an application's sink": func(d *database) collector.Sink { return struct{ collector.Sink }{d} },
		"a full disk":           func(d *database) collector.Sink { d.spoolErr = errors.New("full"); return d },
	} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			stored := newDatabase()
			addCollector(lan, "store", sinkFor(stored))
			p := addProgram(lan, "program", zrelog.Options{})
			time.Sleep(3 * time.Second)
			p.log("line", 10)
			lines, _, longest := stored.summary("line")
			check.Equal(t, name+": stored lines", lines, 10)
			check.Equal(t, name+": longest delay", longest.Truncate(20*time.Millisecond), 0)
		})
	}
}

func TestAGroupIsNoLargerThanABatch(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		stored := newDatabase()
		lan.Host("store", func(ctx context.Context, _ string) error {
			c := check.Must(collector.Start(ctx, collector.Config{Sink: stored, Batch: 4}))
			<-ctx.Done()
			return c.Close(context.Background())
		})
		p := addProgram(lan, "program", zrelog.Options{})
		time.Sleep(3 * time.Second)
		p.log("line", 41)
		check.Equal(t, "stored lines", stored.lines("line"), 41)
		stored.checkSpool(t)
	})
}

func TestWhatEndsAGroup(t *testing.T) {
	for cause, end := range map[string]func(*program){
		"a request":     func(p *program) { hooks.Of(p.reporter).Hurry() },
		"750 ms":        func(*program) { time.Sleep(600 * time.Millisecond) },
		"Close":         func(p *program) { p.reporter.Close() },
		"a killed node": func(p *program) { p.host.Kill() },
		"an error":      func(p *program) { p.reporter.Log(zrelog.Error, "failed", nil) },
		"too many lines": func(p *program) {
			for range 25 {
				p.reporter.Log(zrelog.Info, strings.Repeat("y", zrelog.MaxText), nil)
			}
		},
	} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			stored := newDatabase()
			addCollector(lan, "store", stored)
			p := addProgram(lan, "program", zrelog.Options{})
			time.Sleep(3 * time.Second)
			p.log("line", 3)
			check.Equal(t, "lines after a quiet time", stored.lines("line"), 1)
			end(p)
			time.Sleep(20 * time.Millisecond)
			check.Equal(t, "lines after "+cause, stored.lines("line"), 3)
			check.Equal(t, "warnings", p.warnings.String(), "")
		})
	}
}

func TestTheLinesOfShortProgramsAreNotDelayed(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		stored := newDatabase()
		addCollector(lan, "store", stored)
		time.Sleep(3 * time.Second)
		addProgram(lan, "program", zrelog.Options{Level: zrelog.Warning}).reporter.Log(zrelog.Error, "early", nil)
		time.Sleep(300 * time.Millisecond)
		check.Equal(t, "lines", stored.lines("early"), 1)
	})
}

func TestACrashLosesNoDelayedLine(t *testing.T) {
	for _, events := range []string{"crash", "other crash", "partition", "crash crash"} {
		t.Run(events, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				stored := newDatabase()
				host := addCollector(lan, "store", stored)
				if strings.HasPrefix(events, "other") {
					addCollector(lan, "other", newDatabase())
				}
				p := addProgram(lan, "program", zrelog.Options{Records: 64})
				time.Sleep(3 * time.Second)
				p.log("before", 10)
				check.Equal(t, "lines before the crash", stored.lines("before"), 1)
				stored.setDown(true)
				if events == "partition" { // The old connection seems alive until after the replacement.
					lan.Cut(host, p.host)
				}
				host.Kill()
				p.log("during", 100) // more than the ring keeps
				if events == "crash crash" {
					host.Start()
					time.Sleep(3 * time.Second)
					host.Kill()
					time.Sleep(time.Second)
				}
				stored.setDown(false)
				addCollector(lan, "replacement", stored)
				time.Sleep(3 * time.Second)
				check.Equal(t, "lines after the crash", stored.lines("before"), 10)

				later := newDatabase()
				addCollector(lan, "later", later)
				time.Sleep(3 * time.Second)
				if events != "partition" {
					check.Equal(t, "confirmed lines that are still kept", later.lines("before"), 0)
				}
			})
		})
	}
}

func TestCloseWaitsBrieflyForACrashedCollector(t *testing.T) {
	for outage, want := range map[time.Duration]int{time.Second: 3, time.Minute: 1} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			stored := newDatabase()
			host := addCollector(lan, "store", stored)
			p := addProgram(lan, "program", zrelog.Options{})
			time.Sleep(3 * time.Second)
			p.log("line", 3)
			stored.setDown(true)
			host.Kill()
			time.Sleep(100 * time.Millisecond)
			stored.setDown(false)
			defer time.AfterFunc(outage, func() { host.Start() }).Stop()
			began := time.Now()
			p.reporter.Close()
			check.Equal(t, "time", time.Since(began).Truncate(time.Second), min(outage, 3*time.Second))
			time.Sleep(100 * time.Millisecond)
			check.Equal(t, "lines", stored.lines("line"), want)
			check.Equal(t, "a warning", strings.Contains(p.warnings.String(), "may be lost"), want < 3)
		})
	}
}

func TestCloseDoesNotWaitForLinesThatAnotherCollectorHasStored(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		crashing := addCollector(lan, "crashing", newDatabase())
		healthy := lan.Host("healthy", func(ctx context.Context, _ string) error {
			c := check.Must(collector.Start(ctx, collector.Config{Sink: newDatabase()}))
			<-ctx.Done()
			return c.Close(context.Background())
		})
		p := addProgram(lan, "program", zrelog.Options{})
		time.Sleep(3 * time.Second)
		p.log("line", 3)
		crashing.Kill()
		began := time.Now()
		healthy.Stop()
		time.Sleep(50 * time.Millisecond)
		p.reporter.Close()
		check.Equal(t, "time to stop both", time.Since(began).Truncate(500*time.Millisecond), 0)
		check.Equal(t, "warnings", p.warnings.String(), "")
	})
}
