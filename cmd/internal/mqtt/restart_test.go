//go:build long && unix

package mqtt

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/mqtt/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// tally compares the numbered messages that have arrived with those that were sent.
type tally struct {
	lost       []int
	duplicates []int
}

func tallyOf(t *testing.T, messages []string, total int) (result tally) {
	t.Helper()
	next := 0
	for _, m := range messages {
		_, payload, _ := strings.Cut(m, " ")
		n, err := strconv.Atoi(payload)
		check.NoError(t, err)
		if n < next {
			if slices.Contains(result.lost, n) {
				t.Fatalf("message %d arrived after message %d", n, next-1)
			}
			result.duplicates = append(result.duplicates, n)
			continue
		}
		for ; next < n; next++ {
			result.lost = append(result.lost, next)
		}
		next++
	}
	if next != total {
		t.Fatalf("the last message is %d of %d", next, total)
	}
	return result
}

// TestBrokerRestart checks the delivery guarantees of docs/guide/mqtt.md. The broker stops while
// messages flow in both directions, and the mesh keeps publishing while it is down.
func TestBrokerRestart(t *testing.T) {
	t.Parallel()
	for _, persistence := range []bool{true, false} {
		t.Run("persistence="+strconv.FormatBool(persistence), func(t *testing.T) {
			t.Parallel()
			testBrokerRestart(t, persistence)
		})
	}
}

func testBrokerRestart(t *testing.T, persistence bool) {
	const total, beforeStop, beforeStart = 10_000, 5000, 7000
	broker := newMosquitto(t, "max_queued_messages 100000", "persistence "+strconv.FormatBool(persistence)).start()
	m := newMesh(t)
	sensor := m.device(zyre.Config{Name: "sensor"}, "down")
	app := broker.client("app", "up")
	bridge := m.bridge("gateway", configFor(broker.url(), engine.Profile{Export: []string{"#"}, Import: []string{"#"}}))
	bridge.want("ACTING", "")
	awaitSubscribers(t, sensor.Node, "up", 1)
	awaitSubscribers(t, bridge.node, "down", 2)
	export := func(first, end int) {
		for i := first; i < end; i++ {
			sensor.publish("up", number(i))
		}
	}

	app.stream("down", 0, beforeStop-500)
	export(0, beforeStop)
	app.stream("down", beforeStop-500, beforeStop)
	broker.stop()
	bridge.want("DISCONNECTED", "")
	<-app.paho.Done()
	export(beforeStop, beforeStart)
	broker.start()
	app.connect()
	app.stream("down", beforeStop, beforeStart)
	bridge.await(t, 2, func(r jsonReport) bool { return r.Type == "CONNECTED" })
	export(beforeStart, total)
	app.stream("down", beforeStart, total)
	app.want(t, "up "+number(total-1))
	sensor.want(t, "down "+number(total-1))
	check.NoError(t, bridge.stop())

	exports, imports := tallyOf(t, app.all(), total), tallyOf(t, sensor.all(), total)
	t.Logf("exports: %d lost, %d duplicates; imports: %d lost, %d duplicates", len(exports.lost), len(exports.duplicates), len(imports.lost), len(imports.duplicates))
	equal(t, bridge.ofType("DROPPED"))
	if byBridge := len(exports.duplicates) - int(app.resent.Load()); byBridge > engine.Window {
		t.Errorf("the bridge has exported %d messages twice", byBridge)
	}
	for _, duplicates := range [][]int{exports.duplicates, imports.duplicates} {
		if len(duplicates) > 0 && slices.Max(duplicates) >= beforeStop {
			t.Errorf("message %d is duplicated, but was published after the broker had stopped", slices.Max(duplicates))
		}
	}
	if persistence {
		equal(t, imports.duplicates, slices.Compact(slices.Sorted(slices.Values(imports.duplicates)))...)
		equal(t, exports.lost)
		equal(t, imports.lost)
		equal(t, bridge.ofType("WARNING"))
		return
	}
	bridge.want("WARNING", "the broker has lost the bridge's session")
	equal(t, imports.duplicates)
	for _, lost := range [][]int{exports.lost, imports.lost} {
		if len(lost) == 0 {
			continue
		}
		if last := lost[len(lost)-1]; last-lost[0] != len(lost)-1 || last >= beforeStart {
			t.Errorf("lost %d messages from %d to %d, but only one gap around the restart is allowed", len(lost), lost[0], last)
		}
	}
}

// BenchmarkThroughput sends messages of 8 bytes with QoS 1 from one publisher to one subscriber.
func BenchmarkThroughput(b *testing.B) {
	const batch = 5000 // fits into every buffer
	for _, path := range []string{"mosquitto", "export", "import"} {
		b.Run(path, func(b *testing.B) {
			broker := newMosquitto(b, "max_queued_messages 100000", "set_tcp_nodelay true").start()
			m := newMesh(b)
			sensor := m.device(zyre.Config{}, "import")
			publisher := broker.client("publisher", "none")
			receiver := &sensor.inbox
			if path != "import" {
				receiver = &broker.client("subscriber", path).inbox
			}
			bridge := m.bridge("gateway", configFor(broker.url(), engine.Profile{Export: []string{"export"}, Import: []string{"import"}}))
			bridge.want("ACTING", "")
			awaitSubscribers(b, sensor.Node, "export", 1)
			awaitSubscribers(b, bridge.node, "import", 1)
			sent := 0
			for b.Loop() {
				if path == "export" {
					for i := range batch {
						sensor.publish(path, number(sent+i))
					}
				} else {
					publisher.stream(path, sent, sent+batch)
				}
				sent += batch
				receiver.want(b, path+" "+number(sent-1))
			}
			b.ReportMetric(float64(sent)/b.Elapsed().Seconds(), "msgs/s")
		})
	}
}
