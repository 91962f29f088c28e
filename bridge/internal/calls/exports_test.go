package calls

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

func TestRefusedRequests(t *testing.T) {
	for name, c := range map[string]struct {
		prepare       func(*Engine)
		subject, call string
		want          string
	}{
		"not exported":     {func(*Engine) {}, "fax", "fax", ""},
		"closing":          {func(e *Engine) { e.closing = 0 }, "print", "print", "BUSY c"},
		"instance is gone": {func(e *Engine) { e.Exited(ann) }, "print", "print", "BUSY c"},
		"not inspected":    {func(e *Engine) { e.Offers(ann, "@scan", true) }, "scan", "scan", "BUSY c"},
		"unknown endpoint": {func(*Engine) {}, "print", "print.color", "FAIL c 404"},
		"invalid name":     {func(*Engine) {}, "print", "print.", "FAIL c 404"},
	} {
		e := exporter()
		c.prepare(e)
		e.Receive(0, message(e.directSubject(c.subject), "CALL c "+c.call, ""))
		check.Equal(t, name, heads(e.Effects()), c.want)
	}
}

func TestInstancesAreInspectedInTurnsAndOneAtATime(t *testing.T) {
	e := exporter()
	e.Offers(zoe, "@print", true)
	e.Tick(second)
	check.Equal(t, "between rounds", e.Effects().Inspect, nil)
	for _, want := range []zre.ID{zoe, ann} {
		e.round(0)
		e.round(0)
		check.Equal(t, "inspections", e.Effects().Inspect, []Inspection{{"print", want}})
		e.Inspected("print", []string{"scan.glass", "print.$info", "print.a b"})
		check.Equal(t, "subscriptions", e.Effects().Subscribe, nil)
	}
	e.Close(0)
	check.Equal(t, "subscriptions ended by Close", len(e.Effects().Unsubscribe), 10)
	e.round(0)
	e.Inspected("print", nil)
	fx := e.Effects()
	check.Equal(t, "effects after Close", len(fx.Inspect)+len(fx.Subscribe), 0)
}

func TestAMissingServiceIsReportedAfterEachOutage(t *testing.T) {
	for _, imports := range [][]string{nil, {"print"}} {
		e := linked(Config{Export: []string{"print"}, Import: imports})
		for range 2 {
			e.Offers(ann, "@print", true)
			e.exportRound(e.exports[0])
			e.Exited(ann)
			for range 5 {
				e.exportRound(e.exports[0])
			}
		}
		// A service that is also imported may well be missing here.
		check.Equal(t, "notices", len(e.Effects().Notices), 2-2*len(imports))
	}
}

func TestEndpointsAreLimitedAndDescribedAsFarAsTheyFit(t *testing.T) {
	e := exporter()
	var names []string
	for i := range 256 {
		names = append(names, "print.e"+strconv.Itoa(100+i))
	}
	e.Inspected("print", names)
	fx := e.Effects()
	check.Equal(t, "subscriptions and notices", [2]int{len(fx.Subscribe), len(fx.Notices)}, [2]int{255, 1})
	const all = 55 + 255*46 // bytes of the description in the codec of these tests
	for maxPayload, want := range map[int]int{all: 256, all - 1: 255, 1000: 21, 1: 1} {
		e.Limit(maxPayload)
		e.Receive(0, message("$SRV.INFO", "", ""))
		fx = e.Effects()
		check.Equal(t, "answers", len(fx.Publish), 1)
		check.Equal(t, fmt.Sprint("endpoints in ", maxPayload), strings.Count(string(fx.Publish[0].Data), "requests"), want)
		check.Equal(t, "reported", len(fx.Notices) > 0, want < 256)
	}
	e.Receive(0, message("$SRV.INFO.scan", "", ""))
	e.Receive(0, &Message{Subject: "$SRV.INFO"})
	check.Equal(t, "answers", e.Effects().Publish, nil)
}

func TestWhichPeersCountAsInstances(t *testing.T) {
	barred := zre.ID{1}
	e := linked(Config{Export: []string{"print"}, MayServe: func(id zre.ID, _ string) bool { return id != barred }})
	for _, id := range []zre.ID{zoe, barred, ann} {
		e.Offers(id, "@print", true)
		e.Offers(id, "@other", true)
	}
	e.Offers(zre.ID{2}, "print", true)
	check.Equal(t, "offers", len(e.mesh.offers), 1)
	check.Equal(t, "instances", e.mesh.instances("print"), []zre.ID{ann, zoe})
	e.Offers(ann, BusyGroup, true)
	e.Offers(zoe, BusyGroup, true)
	check.Equal(t, "instances", e.mesh.instances("print"), nil)
	e.Offers(ann, BusyGroup, false)
	e.Exited(zoe)
	check.Equal(t, "bridges", len(e.mesh.bridges), 0)
}

func TestRendezvousChoiceDoesNotDependOnTheOrder(t *testing.T) {
	candidates := []string{"a", "b", "c", "d"}
	name := func(s string) []byte { return []byte(s) }
	first := rendezvousChoice(aKey, candidates, name)
	slices.Reverse(candidates)
	check.Equal(t, "keeper", rendezvousChoice(aKey, candidates, name), first)
}

// recordingCodec keeps the last description that it has encoded.
type recordingCodec struct {
	jsonCodec
	last Description
}

func (c *recordingCodec) Encode(_ string, d Description) []byte {
	c.last = d
	return nil
}

func TestDescription(t *testing.T) {
	e := exporter()
	codec := new(recordingCodec)
	e.cfg.Codec = codec
	e.Inspected("print", []string{"print.color"})
	e.Receive(0, message("$SRV.INFO.print", "", ""))
	id := e.cfg.ID.String()
	check.Equal(t, "description", codec.last, Description{Name: "print", ID: id, Site: "here", Direct: "zyre.-.call.print.$" + id, Endpoints: []Endpoint{
		{Name: "default", Subject: "zyre.-.call.print"}, {Name: "color", Subject: "zyre.-.call.print.color"},
	}})
}

func TestAKeyIsRememberedForItsEndpointFromTheStartOfItsCall(t *testing.T) {
	e := exporter()
	e.Inspected("print", []string{"print.color"})
	e.Offers(zoe, "@print", true)
	for i := range 8 {
		key := aKey + strconv.Itoa(i)
		e.Receive(second, message("zyre.-.call.print.color", "", "", keyHeader, key))
		want := rendezvousChoice(key, []zre.ID{ann, zoe}, func(id zre.ID) []byte { return id[:] })
		name := keyName{"print.color", key}
		check.Equal(t, "use", e.keyInstances.latest[name], &keyUse[zre.ID]{name, want, second})
	}
}

func TestASecondCloseDoesNotExtendTheDrain(t *testing.T) {
	e := exporter()
	begin(t, e, 0, "c")
	e.Close(0)
	e.Close(20 * second)
	e.Tick(30 * second)
	check.Equal(t, "idle", e.Idle(), true)
}
