//go:build long && unix

package mqtt

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/mqtt/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
)

// everything has filters that overlap each other, the map and presence.
var everything = engine.Profile{Export: []string{"#", "t/+"}, Import: []string{"t/+", "#", "+/a"}, Maps: []string{"t"}}

// exchange sends one message from each side, and waits until it has been forwarded.
func exchange(t *testing.T, d *device, app *client, round string) {
	t.Helper()
	d.publish("t/a", "mesh"+round)
	app.want(t, "t/a mesh"+round)
	app.publish("t/a", "broker"+round)
	d.want(t, "t/a broker"+round)
	app.want(t, "t/a broker"+round)
}

func TestOverlappingFiltersDoNotDuplicate(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t).start()
	m := newMesh(t)
	d := m.device(zyre.Config{Name: "sensor"}, "#")
	app := broker.client("app", "t/#")
	app.retain("old", "stored before the bridge subscribed")
	m.bridge("gateway", configFor(broker.url(), everything)).want("ACTING", "")
	awaitSubscribers(t, d.Node, "t/a", 2)
	exchange(t, d, app, "1")
	app.retain("t/b", "live")
	d.want(t, "t/b live")
	exchange(t, d, app, "2")
	want := []string{"t/a mesh1", "t/a broker1", "t/b live", "t/a mesh2", "t/a broker2"}
	equal(t, d.all(), want...)
	equal(t, app.all(), want...)
}

func TestTwoBridgesOnOneMesh(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t).start()
	m := newMesh(t)
	d := m.device(zyre.Config{Name: "sensor"}, "#")
	app := broker.client("app", "t/#")
	first := m.bridge("first", configFor(broker.url(), everything))
	first.want("ACTING", "")
	wider := everything // "#" does not match a topic that begins with "$".
	wider.Export = append([]string{"$standby"}, wider.Export...)
	wider.Import = append([]string{"$standby"}, wider.Import...)
	second := m.bridge("second", configFor("tcp://"+broker.address, wider))
	equal(t, []string{second.want("STANDBY", "").Name}, "first")
	awaitSubscribers(t, d.Node, "t/a", 3)
	exchange(t, d, app, "1")
	exchange(t, d, app, "2")

	// Only the standby forwards these two. They show that it has read the earlier messages, which it would
	// otherwise repeat after the takeover.
	watcher := broker.client("watcher", "$standby")
	d.publish("$standby", "mesh")
	watcher.want(t, "$standby mesh")
	app.publish("$standby", "broker")
	d.want(t, "$standby broker")

	check.NoError(t, first.stop())
	second.want("ACTING", "")
	exchange(t, d, app, "3")
	before := []string{"t/a mesh1", "t/a broker1", "t/a mesh2", "t/a broker2"}
	after := []string{"t/a mesh3", "t/a broker3"}
	equal(t, d.all(), slices.Concat(before, []string{"$standby mesh", "$standby broker"}, after)...)
	equal(t, app.all(), slices.Concat(before, after)...)
}

func TestTwoMeshesOnOneBroker(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t).start()
	app := broker.client("app", "#")
	var devices []*device
	for _, name := range []string{"east", "west"} {
		m := newMesh(t)
		d := m.device(zyre.Config{Name: name}, "#")
		m.bridge(name+"-gateway", configFor(broker.url(), everything)).want("ACTING", "")
		awaitSubscribers(t, d.Node, "t/a", 2)
		app.want(t, "zyre/nodes/"+name+" online")
		devices = append(devices, d)
	}
	var want []string
	for i := range 4 {
		devices[i%2].publish("t/a", number(i))
		want = append(want, "t/a "+number(i))
		devices[1-i%2].want(t, want[i])
	}
	app.want(t, want[3])
	equal(t, devices[0].all(), want...)
	equal(t, devices[1].all(), want...)
	equal(t, app.below("t/"), want...)
	equal(t, app.below("zyre/nodes/"), "zyre/nodes/east online", "zyre/nodes/west online")
}

func TestWaitsForBrokerAndReportsOverflow(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t, "persistence true").start()
	app := broker.client("app", "t")
	broker.stop()
	m := newMesh(t)
	d := m.device(zyre.Config{}, "none")
	cfg := configFor(broker.url(), engine.Profile{Export: []string{"t"}})
	cfg.MaxMessages = 2
	bridge := m.bridge("gateway", cfg)
	bridge.want("WAITING", "refused")
	awaitSubscribers(t, d.Node, "t", 1)
	for _, payload := range []string{"1", "2", "3"} {
		d.publish("t", payload)
	}
	equal(t, []jsonReport{bridge.want("DROPPED", "")},
		jsonReport{Type: "DROPPED", Broker: broker.address, Direction: engine.Export, Count: 1, Topic: "t", Reason: "the buffer is full"})
	broker.start()
	app.connect()
	app.want(t, "t 3")
	equal(t, app.all(), "t 2", "t 3")
}

func TestBrokerLimitsAndAccessControl(t *testing.T) {
	t.Parallel()
	acl := writeFile(t, t.TempDir()+"/acl", "topic readwrite zyre/#\ntopic readwrite t/#\n")
	broker := newMosquitto(t, "max_packet_size 1000", "acl_file "+acl).start()
	app := broker.client("app", "t/#")
	m := newMesh(t)
	d := m.device(zyre.Config{}, "none")
	bridge := m.bridge("gateway", configFor(broker.url(), engine.Profile{Export: []string{"#"}}))
	awaitSubscribers(t, d.Node, "t", 1)
	const fitting = 1000 - 59 // 11 bytes of headers with the topic, and 48 of the bridge's property
	d.publish("t/a", strings.Repeat("x", fitting+1))
	d.publish("secret", "1")
	d.publish("t/b", strings.Repeat("x", fitting))
	app.want(t, "t/b "+strings.Repeat("x", fitting))
	equal(t, []string{
		bridge.want("DROPPED", "the broker's maximum packet size is 1000 bytes").Topic,
		bridge.want("DROPPED", "the broker refused it: not authorized").Topic,
	}, "t/a", "secret")
	equal(t, bridge.ofType("DISCONNECTED"))
}

func TestSharedClientIDIsReported(t *testing.T) {
	t.Parallel()
	cfg := configFor(newMosquitto(t).start().url(), engine.Profile{Import: []string{"#"}})
	cfg.Broker.ClientID = "gateway"
	first := newMesh(t).bridge("first", cfg)
	first.want("CONNECTED", "")
	newMesh(t).bridge("second", cfg)
	first.want("WARNING", `the client ID "gateway"`)
}

func TestPartlyOverlappingImportsAndMissingSubscribers(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t).start()
	m := newMesh(t)
	d := m.device(zyre.Config{}, "hall/#")
	bridge := m.bridge("gateway", configFor(broker.url(), engine.Profile{Export: []string{"#"}, Import: []string{"+/set", "hall/#"}}))
	bridge.want("ACTING", "")
	awaitSubscribers(t, bridge.node, "hall/set", 2)
	app := broker.client("app", "none")
	for _, topic := range []string{"hall/set", "hall/set", "hall/end", "attic/set"} {
		app.publish(topic, "on")
	}
	d.want(t, "hall/end on")
	equal(t, d.all(), "hall/set on", "hall/set on", "hall/end on")
	report := bridge.want("DROPPED", "no subscriber")
	equal(t, []any{report.Direction, report.Count, report.Topic}, any(engine.Import), 1, "attic/set")
}

func TestTheFirstImportIsNotReportedAsDropped(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t).start()
	m := newMesh(t)
	d := m.device(zyre.Config{}, "t/#")
	app := broker.client("app", "t/#")
	bridge := m.bridge("gateway", configFor(broker.url(), everything))
	bridge.want("ACTING", "")
	// The device sends its filters before this message. Asking the bridge would make it a publisher.
	awaitSubscribers(t, d.Node, "t/a", 2)
	exchange(t, d, app, "1")
	app.publish("unwanted", "on")
	report := bridge.want("DROPPED", "no subscriber")
	equal(t, []any{report.Count, report.Topic}, any(1), "unwanted")
}

func TestImportsHaveTheBridgesPermissions(t *testing.T) {
	t.Parallel()
	broker := newMosquitto(t).start()
	members := meshtest.NewRoster(t, "gateway write topic:cmd\n", "gateway", "lamp")
	m := newMesh(t)
	lamp := m.device(members.Config("lamp"), "#")
	bridge := m.bridgeAs(members.Config("gateway"), configFor(broker.url(), engine.Profile{Import: []string{"#"}}))
	bridge.want("ACTING", "")
	awaitSubscribers(t, bridge.node, "cmd", 1)
	app := broker.client("app", "none")
	app.publish("alarm", "1")
	app.publish("cmd"+strings.Repeat("/x", 32), "2")
	app.publish("cmd/lamp", "3")
	lamp.want(t, "cmd/lamp 3")
	equal(t, lamp.all(), "cmd/lamp 3")
	equal(t, []string{bridge.want("DROPPED", "rules do not allow").Topic}, "alarm")
	bridge.want("DROPPED", "32 levels")
}

func TestPresenceAndMapsAreCorrected(t *testing.T) {
	t.Parallel()
	const keys = 1500 // more than Mosquitto queues for a client
	broker := newMosquitto(t, "persistence true").start()
	app := broker.client("app", "#")
	app.retain("cfg/foreign", "kept")
	m := newMesh(t)
	keeper := m.start(zyre.Config{Name: "keeper"})
	leaver := m.start(zyre.Config{Name: "a/b+#"})
	settings := openMap(t, keeper, "cfg")
	for i := range keys {
		check.NoError(t, settings.Set(t.Context(), fmt.Sprint("old/", i), []byte("1")))
	}
	for _, key := range []string{"mode", "live", "bad+key"} {
		check.NoError(t, settings.Set(t.Context(), key, []byte("1")))
	}
	cfg := configFor(broker.url(), engine.Profile{Maps: []string{"cfg"}})
	bridge := m.bridge("gateway", cfg)
	app.want(t, "zyre/bridges/gateway online", "zyre/nodes/a%2Fb%2B%23 online", "cfg/mode 1", "cfg/live 1")
	app.await(t, keys, func(m string) bool { return strings.HasPrefix(m, "cfg/old/") })
	equal(t, []string{bridge.want("DROPPED", `cannot contain "+"`).Topic}, "cfg/bad+key")
	check.NoError(t, settings.Delete(t.Context(), "live"))
	app.want(t, "cfg/live ")
	check.NoError(t, bridge.stop())
	app.want(t, "zyre/bridges/gateway offline")

	broker.stop()
	broker.start()
	app.connect()
	shutdown(leaver)
	for i := range keys {
		check.NoError(t, settings.Delete(t.Context(), fmt.Sprint("old/", i)))
	}
	check.NoError(t, settings.Set(t.Context(), "mode", []byte("2")))
	bridge = m.bridge("gateway", cfg)
	app.want(t, "zyre/nodes/a%2Fb%2B%23 offline", "cfg/mode 2")
	app.await(t, keys, func(m string) bool { return strings.HasPrefix(m, "cfg/old/") && strings.HasSuffix(m, " ") })

	app.retain("cfg/mode", "from the broker")
	bridge.want("DROPPED", "read-only")
	app.await(t, 2, func(m string) bool { return m == "cfg/mode 2" })
	equal(t, slices.Sorted(slices.Values(broker.retained("cfg/#"))), "cfg/foreign kept", "cfg/mode 2")
}
