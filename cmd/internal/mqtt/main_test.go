package mqtt

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/mqtt/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

// waitLimit limits every wait of a test.
const waitLimit = 2 * time.Minute

func equal[T comparable](t testing.TB, got []T, want ...T) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// record collects items, and lets a test wait for them.
type record[T any] struct {
	mu      sync.Mutex
	items   []T
	changed chan struct{}
}

func (r *record[T]) add(item T) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.items = append(r.items, item)
	if r.changed != nil {
		close(r.changed)
		r.changed = nil
	}
}

func (r *record[T]) all() []T {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.items)
}

// await waits until count items match, and returns the last of them.
func (r *record[T]) await(t testing.TB, count int, matches func(T) bool) T {
	t.Helper()
	timeout := time.After(waitLimit)
	for seen := 0; ; {
		r.mu.Lock()
		items := r.items
		if r.changed == nil {
			r.changed = make(chan struct{})
		}
		changed := r.changed
		r.mu.Unlock()
		for ; seen < len(items); seen++ {
			if matches(items[seen]) {
				if count--; count == 0 {
					return items[seen]
				}
			}
		}
		select {
		case <-changed:
		case <-timeout:
			t.Fatalf("%d more items are missing; the last of %d are %+v", count, len(items), items[max(0, len(items)-20):])
		}
	}
}

// inbox collects messages as "TOPIC PAYLOAD".
type inbox struct{ record[string] }

func (in *inbox) want(t testing.TB, messages ...string) {
	t.Helper()
	for _, message := range messages {
		in.await(t, 1, func(got string) bool { return got == message })
	}
}

// below returns the messages whose topics begin with prefix.
func (in *inbox) below(prefix string) []string {
	return slices.DeleteFunc(in.all(), func(m string) bool { return !strings.HasPrefix(m, prefix) })
}

// mesh is a private mesh on loopback.
type mesh struct {
	t    testing.TB
	port int
}

func newMesh(t testing.TB) mesh { return mesh{t, hosttest.FreePort(t)} }

func (m mesh) start(cfg zyre.Config) *zyre.Node {
	m.t.Helper()
	cfg.Interface = "lo"
	cfg.BeaconPort = m.port
	cfg.Discard = true
	node, err := zyre.Start(m.t.Context(), cfg)
	check.NoError(m.t, err)
	m.t.Cleanup(func() { shutdown(node) })
	return node
}

func shutdown(node *zyre.Node) {
	ctx, cancel := context.WithTimeout(context.Background(), lifecycle.CloseTimeout)
	defer cancel()
	node.Shutdown(ctx)
}

// device is a node that subscribes to a filter.
type device struct {
	*zyre.Node
	inbox
	t testing.TB
}

func (m mesh) device(cfg zyre.Config, filter string) *device {
	m.t.Helper()
	d := &device{Node: m.start(cfg), t: m.t}
	sub, err := d.Subscribe(filter)
	check.NoError(m.t, err)
	var reader sync.WaitGroup
	reader.Go(func() {
		for p, err := range sub.Messages(m.t.Context()) {
			if err == nil {
				d.add(p.Topic + " " + string(p.Payload))
			}
		}
	})
	m.t.Cleanup(reader.Wait)
	return d
}

func (d *device) publish(topic, payload string) {
	d.t.Helper()
	check.NoError(d.t, d.Publish(d.t.Context(), topic, []byte(payload)))
}

// awaitSubscribers waits until count nodes subscribe to topic, as seen from node.
func awaitSubscribers(t testing.TB, node *zyre.Node, topic string, count int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	check.NoError(t, node.WaitSubscribers(ctx, topic, count))
}

// running is a bridge under test.
type running struct {
	record[jsonReport]
	t    testing.TB
	node *zyre.Node
	stop func() error // interrupts the bridge, and returns its result
	wait func() error
}

func (r *running) Write(lines []byte) (int, error) {
	for line := range bytes.Lines(lines) {
		var report jsonReport
		if err := json.Unmarshal(line, &report); err != nil {
			r.t.Errorf("%q: %v", line, err)
		}
		r.add(report)
	}
	return len(lines), nil
}

// want waits for a report of a type whose reason contains text.
func (r *running) want(kind, text string) jsonReport {
	r.t.Helper()
	return r.await(r.t, 1, func(report jsonReport) bool { return report.Type == kind && strings.Contains(report.Reason, text) })
}

func (r *running) ofType(kind string) []jsonReport {
	return slices.DeleteFunc(r.all(), func(report jsonReport) bool { return report.Type != kind })
}

func configFor(url string, profile engine.Profile) Config {
	return Config{Profile: profile, Broker: Broker{URL: url}, Prefix: DefaultPrefix, MaxMessages: DefaultMaxMessages, MaxBytes: 64 << 20}
}

func (m mesh) bridge(name string, cfg Config) *running {
	m.t.Helper()
	return m.bridgeAs(zyre.Config{Name: name}, cfg)
}

func (m mesh) bridgeAs(nodeConfig zyre.Config, cfg Config) *running {
	m.t.Helper()
	check.NoError(m.t, cfg.Check())
	cfg.Started = time.Now().UnixNano()
	nodeConfig.Headers = map[string]string{Header: cfg.Header()}
	r := &running{t: m.t, node: m.start(nodeConfig)}
	services, err := service.Of(r.node)
	check.NoError(m.t, err)
	ctx, cancel := context.WithTimeout(context.Background(), 2*waitLimit)
	result := make(chan error, 1)
	var delivery lifecycle.Delivery
	delivery.Attach(r.node)
	go func() {
		var order lifecycle.Shutdown
		err := Run(order.Begin(ctx), services, &delivery, &order, cfg, console.NewPrinter(r, true), io.Discard)
		result <- errors.Join(err, order.Finish(func() error {
			shutdown(r.node)
			return nil
		}))
	}()
	r.wait = sync.OnceValue(func() error { return <-result })
	r.stop = func() error {
		cancel()
		return r.wait()
	}
	m.t.Cleanup(func() { r.stop() })
	return r
}

func writeFile(t testing.TB, path, text string) string {
	t.Helper()
	check.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func openMap(t testing.TB, node *zyre.Node, name string) *shared.Map {
	t.Helper()
	services, err := service.Of(node)
	check.NoError(t, err)
	m, err := shared.Open(t.Context(), services, name, shared.Options{})
	check.NoError(t, err)
	return m
}
