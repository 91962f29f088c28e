package calls

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestNewRemote(t *testing.T) {
	for want, d := range map[string]Description{
		"map[print:s2 print.a:s1]": {Endpoints: []Endpoint{{Name: "a", Subject: "s1"}, {Name: "default", Subject: "s2"}}},
		"map[print:s1 print.a:s1]": {Endpoints: []Endpoint{{Name: "empty"}, {Name: "a", Subject: "s1"}, {Name: "$ping", Subject: "s2"}}},
		"map[print:zyre.x.call]":   {ID: "X", Direct: "zyre.-.call.print.$X", Endpoints: []Endpoint{{Name: "default", Subject: "zyre.x.call"}}},
		"map[print:app.x.call.y]":  {ID: "X", Site: "far", Direct: "forged", Endpoints: []Endpoint{{Name: "default", Subject: "app.x.call.y"}}},
		"map[print:zyre.x.own.y]":  {Endpoints: []Endpoint{{Name: "default", Subject: "zyre.x.own.y"}}},
	} {
		e := importer()
		r := e.newRemote(e.imports[0], &d)
		check.Equal(t, "direct and shared subjects", fmt.Sprint(r.direct, r.subjects), want)
	}
}

func TestImportedEndpointsAndRemotesAreLimited(t *testing.T) {
	e := importer("X")
	for _, count := range []int{256, 257, 300} {
		d := bridgeAt("X")
		for i := range count - 1 {
			d.Endpoints = append(d.Endpoints, Endpoint{Name: strconv.Itoa(i), Subject: "s"})
		}
		e.imports[0].changed = count == 300 // the remote keeps as many names as before
		describe(e, d)
		fx := e.Effects()
		if len(fx.Serve) != 1 {
			t.Fatalf("%d endpoints: %d offers", count, len(fx.Serve))
		}
		check.Equal(t, "served", len(fx.Serve[0].Names), 256)
		check.Equal(t, "stored", len(e.imports[0].remotes[0].names), min(count, 257))
		check.Equal(t, "reported", len(fx.Notices) > 0, count > 256)
	}
	e.imports[0].remotes = slices.Repeat([]*remote{{}}, maxRemotes-1)
	describe(e, bridgeAt("Y"))
	describe(e, bridgeAt("Z"))
	check.Equal(t, "remotes", len(e.imports[0].remotes), maxRemotes)
}

func TestAnImportEndsWhenItIsNotWanted(t *testing.T) {
	for name, end := range map[string]func(*Engine){
		"link down":      func(e *Engine) { e.LinkDown(0) },
		"closing":        func(e *Engine) { e.closing = 0 },
		"local instance": func(e *Engine) { e.Offers(ann, "@print", true) },
	} {
		e := importer("X")
		end(e)
		check.Equal(t, name+": call", call(e, 0, "").err, engine.ErrBusy)
		describe(e, bridgeAt("Y"))
		e.importRound(e.imports[0])
		check.Equal(t, name+": published", e.Effects().Publish, nil)
	}
	e := importer("X")
	e.Close(0)
	check.Equal(t, "offers after Close", e.Effects().Serve, []Served{{Service: "print"}})
}

func TestRecoveryIsLoggedOnlyAfterALoggedAbsence(t *testing.T) {
	for absent, notices := range map[int]int{3: 0, 4: 1} {
		e := importer()
		e.imports[0].absent = absent
		e.imports[0].inOtherCluster = true
		describe(e, bridgeAt("X"))
		check.Equal(t, "notices", len(e.Effects().Notices), notices)
		check.Equal(t, "foreign", e.imports[0].inOtherCluster, false)
		e.Receive(0, message("IN.info.print.0", "", "not JSON"))
		check.Equal(t, "notices of a malformed description", len(e.Effects().Notices), 1)
	}
}

func TestDiscoveryRequestsDoNotPileUpOnABusyLink(t *testing.T) {
	e := importer("X")
	asks := func(now mono.Time) bool {
		e.Tick(now)
		return slices.ContainsFunc(e.Effects().Publish, func(m Message) bool { return strings.HasPrefix(m.Subject, microPrefix) })
	}
	check.Equal(t, "first question", asks(2*second), true)
	check.Equal(t, "before the server has answered", asks(4*second), false)
	e.Answered(2 * second)
	check.Equal(t, "before the next tick", asks(4*second), false)
	check.Equal(t, "after the answer", asks(5*second), true)
	e.LinkDown(5 * second)
	e.Tick(7 * second)
	check.Equal(t, "last round without a link", e.lastRound, 7*second)
}
