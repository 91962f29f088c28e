//go:build long

package logcmd

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

var incidentSeeds = flag.Uint64("incident-seeds", 6, "the number of random incidents in TestThePageAgreesWithWhatHappened")

// timeouts are the default ones, and two sets of longer ones.
var timeouts = []zyre.Config{
	{Evasive: 5 * time.Second, Expired: 30 * time.Second},
	{Evasive: 5 * time.Second, Expired: 60 * time.Second},
	{Evasive: 20 * time.Second, Expired: 90 * time.Second},
}

// slack is the time that reports and reconnections may take, in addition to the timeouts.
const slack = 8 * time.Second

func TestThePageAgreesWithWhatHappened(t *testing.T) {
	play := func(name string, seed uint64, config zyre.Config, keepsIDs bool, faults func(*incident)) {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
				in := newIncident(t, lan, config, keepsIDs)
				defer in.close()
				in.watch(70)
				faults(in)
				in.partition(false)
				for _, a := range in.actors {
					if a.last().condition != running {
						in.do(a, running)
					}
				}
				in.watch(int((config.Expired + 3*slack).Seconds()))
				in.review()
			})
		})
	}
	play("long pause", 1, timeouts[1], false, func(in *incident) {
		in.do(in.actors[1], paused)
		in.watch(70)
	})
	play("late exit", 1, timeouts[0], false, func(in *incident) {
		in.do(in.actors[1], paused)
		in.watch(3)
		in.do(in.actors[2], killed)
		in.watch(3)
		in.do(in.actors[2], running)
		in.watch(10)
	})
	play("collector", 1, timeouts[0], false, func(in *incident) {
		for _, c := range []condition{paused, running, stopped, running} {
			in.do(in.actors[0], c)
			in.watch(18)
		}
	})
	for seed := range *incidentSeeds {
		play(fmt.Sprint("seed ", seed), seed, timeouts[seed%3], seed%2 == 1, func(in *incident) {
			rng := rand.New(rand.NewPCG(seed, 0))
			for range 12 {
				in.strike(rng)
				in.watch(1 + rng.IntN([]int{5, 25, 70}[rng.IntN(3)]))
			}
		})
	}
}

// watch checks the live page once a second, whenever the collector can serve it.
func (in *incident) watch(seconds int) {
	for range seconds {
		time.Sleep(time.Second)
		if in.actors[0].last().condition == running && !in.t.Failed() {
			in.checkMesh("live", time.Now(), "mesh")
			in.checkRows("live")
		}
	}
}

// review checks each second of the past, first as the running collector remembers it, and then as the next one loads it.
func (in *incident) review() {
	end := time.Now()
	for _, view := range []string{"past", "reloaded"} {
		for at := in.began; at.Before(end) && !in.t.Failed(); at = at.Add(time.Second) {
			in.checkMesh(view, at, fmt.Sprint("mesh?at=", at.UnixMilli()))
		}
		if !in.t.Failed() {
			in.checkRows(view)
		}
		in.do(in.actors[0], stopped)
		in.do(in.actors[0], running)
	}
}

type shownNode struct {
	ID, Name, Is, Cause string
	Heard               int64
	RTT                 float64
}

func (n shownNode) isBad() bool { return n.Is == "silent" || n.Is == "missing" }
func (n shownNode) isUp() bool  { return n.Is == "connected" || n.Is == "quiet" }

// between returns the phases of a that overlap a period.
func (a *actor) between(from, to time.Time) (phases []phase) {
	for i, p := range a.phases {
		if !p.from.After(to) && (i == len(a.phases)-1 || a.phases[i+1].from.After(from)) {
			phases = append(phases, p)
		}
	}
	return phases
}

// was reports whether a condition held throughout the time d before at.
func (a *actor) was(at time.Time, d time.Duration, holds func(phase) bool) bool {
	hasBegun := !a.phases[0].from.After(at.Add(-d))
	return hasBegun && !slices.ContainsFunc(a.between(at.Add(-d), at), func(p phase) bool { return !holds(p) })
}

func isRunning(p phase) bool   { return p.condition == running }
func isDown(p phase) bool      { return p.condition != running }
func isReachable(p phase) bool { return isRunning(p) && !p.isCutOff }
func isHealthy(p phase) bool   { return isRunning(p) && !p.isApart }
func hasFailed(p phase) bool   { return isDown(p) && p.condition != stopped }

// checkMesh compares one view of the mesh with the truth.
func (in *incident) checkMesh(view string, at time.Time, path string) {
	var mesh struct {
		Verdict struct{ State, Title, Detail string }
		Nodes   []shownNode
	}
	in.get(&mesh, "%s", path)
	wrong := func(format string, args ...any) {
		in.t.Errorf("%s, %s: %s\n%+v", view, in.clock(at), fmt.Sprintf(format, args...), mesh)
	}
	watcher := in.actors[0]
	if watcher.was(at.Add(time.Millisecond), shortestPause, isDown) && !strings.Contains(mesh.Verdict.Detail, "collector was not running") {
		wrong("the collector is down")
	}
	if !watcher.was(at, slack, isRunning) {
		return
	}
	detection := in.config.Evasive + slack
	hasWatched := watcher.was(at, detection, isRunning) && !in.hasJustHealed(at)
	isAllHealthy := true
	for _, a := range in.actors {
		// An earlier run that has lost power is not known to have ended until it expires.
		isAllHealthy = isAllHealthy && a.was(at, in.config.Expired+slack, isHealthy)
		id := a.between(at, at)[0].id
		for _, n := range mesh.Nodes {
			if n.Name != a.name {
				continue
			}
			if mistake := in.mistakeAbout(view, a, n, at, hasWatched); mistake != "" {
				wrong("%s %.6s %s", a.name, n.ID, mistake)
			}
			isInTrouble := a.was(at, detection, hasFailed) || a.was(at, detection, func(p phase) bool { return isRunning(p) && p.isCutOff })
			if n.ID == id && n.Is != "left" && isInTrouble && hasWatched && strings.HasPrefix(mesh.Verdict.Title, "All ") {
				wrong("%s is in trouble", a.name)
			}
		}
		isListed := slices.ContainsFunc(mesh.Nodes, func(n shownNode) bool { return n.ID == id })
		if !isListed && a.was(at, 2*slack, isReachable) && hasWatched {
			wrong("%s is not listed", a.name)
		}
	}
	hasRTT := slices.ContainsFunc(mesh.Nodes, func(n shownNode) bool { return n.RTT > 0 })
	if isAllHealthy && !hasRTT {
		wrong("the nodes have reported round-trip times")
	}
	if isAllHealthy && mesh.Verdict.State != "connected" {
		wrong("all nodes are healthy")
	}
}

// mistakeAbout returns how the truth contradicts n, which is one run of a.
func (in *incident) mistakeAbout(view string, a *actor, n shownNode, at time.Time, hasWatched bool) string {
	now := a.between(at, at)[0]
	hasEnded := a.was(at, in.config.Evasive+slack, func(p phase) bool { return isDown(p) || p.id != n.ID })
	var end phase // the first phase of the run's current outage
	for _, p := range a.between(in.began, at) {
		if isRunning(p) && p.id == n.ID {
			end = phase{}
		} else if end.from.IsZero() {
			end = p
		}
	}
	switch {
	case n.isUp() && end.isCutOff && view != "live":
		return "" // Its last reports place it on the other side of the partition, where nobody saw it fail.
	case n.isUp() && hasEnded && hasWatched:
		return "is down"
	case n.ID != now.id && n.isBad() && a.was(at, in.config.Expired+slack, isReachable):
		return "was replaced by a healthy run"
	case n.ID != now.id:
		return ""
	case (n.isBad() || n.Is == "left") && a.was(at, slack, isHealthy):
		return "is healthy"
	case n.isBad() && hasEnded && !end.isApart && time.UnixMilli(n.Heard).After(end.from.Add(slack+in.config.Evasive-timeouts[0].Evasive)):
		return "was last heard before " + in.clock(end.from)
	case n.Cause == "exited" && a.was(at, slack, func(p phase) bool { return p.condition == paused }):
		return "is only paused"
	case n.Is == "missing" && n.Cause != "exited" && end.condition == killed && in.wasCalm(end.from, a):
		return "has exited"
	}
	return ""
}

// hasJustHealed reports whether a partition has ended so recently that the last packets of a failed node, which it
// held back, still count as a sign of life.
func (in *incident) hasJustHealed(at time.Time) bool {
	phases := in.actors[0].between(at.Add(-in.config.Evasive-slack), at)
	return !phases[len(phases)-1].isApart && slices.ContainsFunc(phases, func(p phase) bool { return p.isApart })
}

// wasCalm reports whether all programs but one were healthy for a while around a time.
func (in *incident) wasCalm(at time.Time, except *actor) bool {
	return !slices.ContainsFunc(in.actors, func(a *actor) bool {
		if a == except {
			return !a.was(at.Add(-time.Millisecond), 2*slack, isHealthy)
		}
		return !a.was(at.Add(slack), in.config.Expired+slack, isHealthy)
	})
}

type shownRow struct {
	At                      int64
	Kind, Who, What, Detail string
	Nodes                   []string
}

// checkRows compares the list of events with the truth.
func (in *incident) checkRows(view string) {
	var list struct{ Happenings []shownRow }
	in.get(&list, "happenings?from=%d&to=%d", in.began.UnixMilli(), time.Now().UnixMilli())
	for _, row := range list.Happenings {
		if mistake := in.mistakeIn(row); mistake != "" {
			in.t.Errorf("%s, %s: the row of %s %+v: %s", view, in.clock(time.Now()), in.clock(time.UnixMilli(row.At)), row, mistake)
		}
	}
	for _, a := range in.actors[1:] {
		for _, p := range a.phases {
			detected := p.from.Add(in.config.Evasive + slack)
			isDue := hasFailed(p) && detected.Before(time.Now()) && a.was(detected, detected.Sub(p.from), hasFailed) &&
				in.wasCalm(p.from, a) && in.actors[0].was(detected, detected.Sub(p.from), isHealthy)
			isReported := slices.ContainsFunc(list.Happenings, func(row shownRow) bool {
				isOnTime := row.At >= p.from.UnixMilli() && row.At <= detected.UnixMilli()
				return isOnTime && (row.Kind == "silent" || row.Kind == "missing") && slices.Contains(row.Nodes, p.id)
			})
			if isDue && !isReported {
				in.t.Errorf("%s, %s: no row reports that %s was %s at %s: %+v", view, in.clock(time.Now()), a.name, p.condition, in.clock(p.from), list)
			}
		}
	}
}

// mistakeIn returns how the truth contradicts a row.
func (in *incident) mistakeIn(row shownRow) string {
	at := time.UnixMilli(row.At + 1)
	watcher := in.actors[0]
	switch row.Kind {
	case "group":
		return "no node has changed its groups"
	case "split":
		if watcher.was(at, slack, func(p phase) bool { return !p.isApart }) {
			return "there is no partition"
		}
	case "joined":
		isStillApart := func(a *actor) bool { return a.was(at, slack, func(p phase) bool { return isRunning(p) && p.isApart }) }
		if !slices.ContainsFunc(in.actors, func(a *actor) bool { return !isStillApart(a) }) {
			return "the partition has not healed"
		}
	case "paused":
		return watcher.mistakeInDowntime(at, row.Detail)
	}
	for _, a := range in.actors {
		isSubject := slices.ContainsFunc(a.phases, func(p phase) bool { return slices.Contains(row.Nodes, p.id) })
		isAboutOutage := slices.Contains([]string{"silent", "missing", "left", "back", "restarted"}, row.Kind)
		detection := in.config.Evasive + slack
		switch {
		case !isSubject || !isAboutOutage:
		case a.was(at.Add(mergedRows), in.config.Expired+slack, isHealthy) && watcher.was(at, slack, isRunning):
			return a.name + " is healthy"
		case row.Kind == "back" && a.was(at.Add(mergedRows), mergedRows+detection, isDown):
			return a.name + " is down"
		}
	}
	return ""
}

// mergedRows is how long after its time a row still accepts other nodes.
const mergedRows = 3 * time.Second

// mistakeInDowntime compares the duration in a row with that of the outage that ended at a time.
func (a *actor) mistakeInDowntime(end time.Time, detail string) string {
	var first, last phase
	for _, p := range a.between(a.phases[0].from, end.Add(-2*time.Millisecond)) {
		if isRunning(p) {
			first = phase{}
		} else if first.from.IsZero() {
			first = p
		}
		last = p
	}
	if first.from.IsZero() {
		return "" // The review has restarted it immediately.
	}
	_, text, _ := strings.Cut(detail, " for ")
	shown, _ := time.ParseDuration(strings.NewReplacer(" ", "", "min", "m", "under", "").Replace(text))
	tolerance := 2 * time.Second
	if last.condition == killed || last.condition == poweredOff {
		tolerance += 10 * time.Second // A crash is dated by the last record.
	}
	if real := end.Sub(first.from); (shown - real).Abs() > tolerance {
		return fmt.Sprint("it was down for ", real)
	}
	return ""
}
