//go:build long && unix

package mqtt

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/mqtt/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// bothWays exports and imports the same values.
var bothWays = engine.Profile{Export: []string{"v/#"}, ImportRetained: []string{"v/#"}}

func (d *device) retain(topic, payload string) {
	d.t.Helper()
	check.NoError(d.t, d.PublishRetained(topic, []byte(payload)))
}

// values returns the values that a new subscription gets from the bridge's own node, sorted.
func (r *running) values() []string {
	r.t.Helper()
	sub, err := r.node.Subscribe("#")
	check.NoError(r.t, err)
	defer sub.Close()
	check.NoError(r.t, r.node.PublishRetained("~end", []byte("1")))
	ctx, cancel := context.WithTimeout(r.t.Context(), waitLimit)
	defer cancel()
	var values []string
	for p, err := range sub.Messages(ctx) {
		check.NoError(r.t, err)
		if p.Topic == "~end" {
			break
		}
		if p.Peer == r.node.ID() && p.Retained {
			values = append(values, p.Topic+" "+string(p.Payload))
		}
	}
	check.NoError(r.t, r.node.PublishRetained("~end", nil))
	return sorted(values)
}

func sorted(messages []string) []string { return slices.Sorted(slices.Values(messages)) }

// roundTrip returns once everything that the bridge had received before has been forwarded.
func roundTrip(t *testing.T, d *device, app *client, round string) {
	t.Helper()
	d.publish("v/ping", round)
	app.want(t, "v/ping "+round)
	app.publish("v/pong", round)
	d.want(t, "v/pong "+round)
}

func TestValuesAreRetainedAtTheBroker(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t, "message_size_limit 100").start()
	app := broker.client("app", "v/#")
	m := newMesh(t)
	d := m.device(zyre.Config{}, "none")
	for _, topic := range []string{"v/kept", "v/cleared", "v/refused"} {
		d.retain(topic, "1")
	}
	bridge := m.bridge("gateway", configFor(broker.url(), engine.Profile{Export: []string{"v/#"}}))
	app.want(t, "v/kept 1", "v/cleared 1", "v/refused 1")
	d.publish("v/ordinary", "1")
	d.retain("v/cleared", "")
	d.retain("v/refused", strings.Repeat("x", 101))
	app.want(t, "v/ordinary 1", "v/cleared ", "v/refused ")
	equal(t, []string{bridge.want("DROPPED", "").Topic}, "v/refused")
	shutdown(d.Node)
	check.NoError(t, bridge.stop())
	equal(t, broker.retained("v/#"), "v/kept 1")
}

func TestStoredValuesReachLateDevices(t *testing.T) {
	t.Parallel()
	const count = 1500 // more than Mosquitto queues for a client
	broker := newMosquitto(t).start()
	app := broker.client("app", "none")
	var want []string
	for i := range count {
		app.retain("t/v/"+number(i), "1")
		want = append(want, "t/v/"+number(i)+" 1")
	}
	app.retain("t/command", "stored")
	m := newMesh(t)
	bridge := m.bridge("gateway", configFor(broker.url(), engine.Profile{Import: []string{"t/#"}, ImportRetained: []string{"t/v/#"}}))
	bridge.want("ACTING", "")
	early := m.device(zyre.Config{}, "t/#")
	early.want(t, want...)
	app.retain("t/command", "live")
	app.retain("t/v/"+number(0), "")
	app.retain("t/v/new", "1")
	early.want(t, "t/command live", "t/v/"+number(0)+" ", "t/v/new 1")
	equal(t, []int{len(early.all())}, count+3)

	want = append(want[1:], "t/v/new 1")
	late := m.device(zyre.Config{}, "t/#")
	late.want(t, want...)
	equal(t, sorted(late.all()), want...)
	equal(t, bridge.ofType("DROPPED"))
}

func TestValuesDoNotLoopWhenTheBridgeRestarts(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t).start()
	app := broker.client("app", "v/#")
	app.retain("v/app", "1")
	m := newMesh(t)
	d := m.device(zyre.Config{}, "v/#")
	leaver := m.device(zyre.Config{}, "none")
	d.retain("v/device", "1")
	leaver.retain("v/leaver", "1")
	bridge := m.bridge("", configFor(broker.url(), bothWays))
	app.want(t, "v/device 1", "v/leaver 1")
	d.want(t, "v/app 1", "v/leaver 1")
	check.NoError(t, bridge.stop())
	shutdown(leaver.Node)
	d.retain("v/device", "2")

	bridge = m.bridge("", configFor(broker.url(), bothWays))
	app.want(t, "v/device 2")
	d.await(t, 2, func(m string) bool { return m == "v/app 1" })
	roundTrip(t, d, app, "1")
	equal(t, bridge.values(), "v/app 1")
	equal(t, d.below("v/device"), "v/device 1", "v/device 2")
	equal(t, d.below("v/leaver"), "v/leaver 1")
	equal(t, app.below("v/app"), "v/app 1")
}

func TestValuesWhenTheBrokerRestarts(t *testing.T) {
	t.Parallel()
	for _, persistence := range []bool{true, false} {
		t.Run("persistence="+strconv.FormatBool(persistence), func(t *testing.T) {
			t.Parallel()
			broker := newMosquitto(t, "persistence "+strconv.FormatBool(persistence)).start()
			app := broker.client("app", "v/#")
			app.retain("v/app", "1")
			m := newMesh(t)
			d := m.device(zyre.Config{}, "v/#")
			d.retain("v/device", "1")
			bridge := m.bridge("gateway", configFor(broker.url(), bothWays))
			d.want(t, "v/app 1")
			app.want(t, "v/device 1")
			broker.stop()
			broker.start()
			app = broker.client("later", "v/#")
			bridge.await(t, 2, func(r jsonReport) bool { return r.Type == "CONNECTED" })
			roundTrip(t, d, app, "1")
			equal(t, d.below("v/device"), "v/device 1")
			if persistence {
				equal(t, d.below("v/app"), "v/app 1")
				equal(t, sorted(broker.retained("v/#")), "v/app 1", "v/device 1")
				return
			}
			d.want(t, "v/app ")
			equal(t, bridge.values())
			equal(t, broker.retained("v/#"), "v/device 1")
		})
	}
}

func TestValuesWithTwoBridgesOnOneMesh(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t).start()
	app := broker.client("app", "v/#")
	app.retain("v/app", "1")
	m := newMesh(t)
	d := m.device(zyre.Config{}, "v/#")
	d.retain("v/device", "1")
	first := m.bridge("first", configFor(broker.url(), bothWays))
	app.want(t, "v/device 1")
	second := m.bridge("second", configFor(broker.url(), bothWays))
	second.want("STANDBY", "")
	awaitSubscribers(t, d.Node, "v/ping", 3)
	roundTrip(t, d, app, "1")
	equal(t, second.values())
	equal(t, d.below("v/app"), "v/app 1")
	equal(t, app.below("v/device"), "v/device 1")

	check.NoError(t, first.stop())
	d.await(t, 2, func(m string) bool { return m == "v/app 1" })
	d.retain("v/device", "2")
	app.want(t, "v/device 2")
	roundTrip(t, d, app, "2")
	equal(t, second.values(), "v/app 1")
	equal(t, d.below("v/device"), "v/device 1", "v/device 2")
	equal(t, app.below("v/app"), "v/app 1")
}

func TestValuesBetweenSites(t *testing.T) {
	t.Parallel()
	for _, prefixes := range [][2]string{{"east", "west"}, {DefaultPrefix, DefaultPrefix}} {
		t.Run(prefixes[0], func(t *testing.T) {
			t.Parallel()
			broker := newMosquitto(t).start()
			app := broker.client("app", "v/#")
			var devices [2]*device
			var bridges [2]*running
			for i, name := range []string{"east", "west"} {
				m := newMesh(t)
				devices[i] = m.device(zyre.Config{Name: name}, "v/#")
				devices[i].retain("v/"+name, "1")
				cfg := configFor(broker.url(), bothWays)
				cfg.Prefix = prefixes[i]
				bridges[i] = m.bridge(name+"-gateway", cfg)
				app.want(t, "v/"+name+" 1")
			}
			east, west := devices[0], devices[1]
			east.want(t, "v/west 1")
			west.want(t, "v/east 1")

			// The topic moves to the other site, so that site must no longer retain the imported value.
			west.retain("v/east", "2")
			east.want(t, "v/east 2")
			west.retain("v/west", "")
			east.want(t, "v/west ")
			roundTrip(t, west, app, "1")
			equal(t, bridges[0].values(), "v/east 2")
			equal(t, bridges[1].values())
			for _, in := range []*inbox{&east.inbox, &west.inbox, &app.inbox} {
				equal(t, in.below("v/east"), "v/east 1", "v/east 2")
				equal(t, in.below("v/west"), "v/west 1", "v/west ")
			}
		})
	}
}

// fill stores count values with QoS 1.
func (c *client) fill(count, size int) {
	for i := range count {
		c.retain("v/"+number(i), strings.Repeat("x", size))
	}
}

func TestStoredValuesAreCompleteOrReported(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		count, size int
		settings    []string
		isComplete  bool
	}{
		"beyond the ordinary window": {importWindow + 1500, 1, nil, true},
		"beyond the broker's queue":  {100, 100, []string{"max_inflight_bytes 1000", "max_queued_bytes 1000", "max_queued_messages 0"}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			broker := newMosquitto(t, c.settings...).start()
			broker.client("app", "none").fill(c.count, c.size)
			m := newMesh(t)
			bridge := m.bridge("gateway", configFor(broker.url(), engine.Profile{ImportRetained: []string{"v/#"}}))
			if !c.isComplete {
				bridge.want("WARNING", "may not have sent all retained values")
				return
			}
			m.device(zyre.Config{}, "v/#").await(t, c.count, func(string) bool { return true })
		})
	}
}
