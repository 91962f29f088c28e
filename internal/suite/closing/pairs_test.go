//go:build long

package closing

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/collector"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyre/metrics"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A stage is a node on which a test combines layers, and a peer that uses them.
type stage struct {
	*testing.T
	ctx        context.Context
	node, peer *zyre.Node
}

// A part is an open layer. use checks that the layer works with the peer; each call has a new word.
type part struct {
	use   func(word string)
	close func(context.Context) error
}

var parts = map[string]func(*stage) part{
	"bridge":   (*stage).bridge,
	"content":  (*stage).content,
	"lease":    (*stage).lease,
	"letters":  (*stage).letters,
	"log":      (*stage).log,
	"map":      (*stage).sharedMap,
	"metrics":  (*stage).metrics,
	"services": (*stage).services,
	"streams":  (*stage).streams,
	"topics":   (*stage).topics,
}

// TestLayersCombineInAnyOrder opens every pair of layers in both orders, and closes either one first.
func TestLayersCombineInAnyOrder(t *testing.T) {
	t.Parallel()
	for first := range parts {
		for second := range parts {
			if first == second {
				continue
			}
			for closed, name := range []string{first, second} {
				t.Run(fmt.Sprintf("%s,%s/close %s", first, second, name), func(t *testing.T) {
					if first == "lease" || second == "lease" {
						long.Only(t) // new voters wait before they vote
					}
					t.Parallel()
					combine(t, first, second, closed)
				})
			}
		}
	}
}

func combine(t *testing.T, first, second string, closed int) {
	nodes := zyretest.Mesh(t, 2)
	s := &stage{T: t, ctx: meshtest.Context(t), node: nodes[0], peer: nodes[1]}
	open := []part{parts[first](s), parts[second](s)}
	defer func() { s.check(errors.Join(s.node.Shutdown(s.ctx), s.peer.Shutdown(s.ctx))) }()
	open[0].use("one")
	open[1].use("two")
	s.check(open[closed].close(s.ctx))
	open[1-closed].use("three")
	s.check(open[1-closed].close(s.ctx))
}

func (s *stage) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// expect checks the result of an operation that should return word.
func (s *stage) expect(word string, got []byte, err error) {
	s.Helper()
	if err != nil || string(got) != word {
		s.Fatalf("got %q, %v; want %q", got, err, word)
	}
}

func (s *stage) meshes() (own, other *service.Mesh) {
	return check.Must(service.Of(s.node)), check.Must(service.Of(s.peer))
}

func (s *stage) services() part {
	own, other := s.meshes()
	offer := check.Must(own.Serve("echo", echo))
	return part{close: offer.Close, use: func(word string) {
		answer, err := other.Call(s.ctx, "echo", []byte(word))
		s.expect(word, answer, err)
	}}
}

func (s *stage) bridge() part {
	hub := check.Must(server.NewServer(&server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, NoLog: true}))
	hub.Start()
	s.Cleanup(hub.Shutdown)
	hub.ReadyForConnections(scenarioTimeout)
	client := check.Must(nats.Connect(hub.ClientURL()))
	s.Cleanup(client.Close)
	check.Must(check.Must(service.Of(s.peer)).Serve("out", echo))
	cfg := bridge.Config{URL: hub.ClientURL(), Site: "a", Cluster: "c", Groups: []string{"CHAT"}, Export: []string{"out"}}
	return part{close: check.Must(bridge.Connect(s.ctx, s.node, cfg)).Close, use: func(word string) {
		zyretest.Wait(s, func() bool {
			answer, err := client.RequestWithContext(s.ctx, "zyre.c.call.out", []byte(word))
			return err == nil && string(answer.Data) == word
		}, "the export does not answer")
	}}
}

func (s *stage) sharedMap() part {
	own, other := s.meshes()
	writer := check.Must(shared.Open(s.ctx, other, "m", shared.Options{}))
	reader := check.Must(shared.Open(s.ctx, own, "m", shared.Options{}))
	return part{close: reader.Close, use: func(word string) {
		s.check(writer.Set(s.ctx, word, []byte(word)))
		zyretest.Wait(s, func() bool {
			_, ok := reader.Get(word)
			return ok
		}, "the entry does not arrive")
	}}
}

func (s *stage) letters() part {
	own, other := s.meshes()
	box := check.Must(letters.Open(own, filepath.Join(s.TempDir(), "box.db"), letters.Options{}))
	sender := check.Must(letters.Open(other, filepath.Join(s.TempDir(), "box.db"), letters.Options{}))
	s.check(box.Receive("print", func(_ context.Context, d *letters.Delivery) ([]byte, error) { return d.Body, nil }))
	return part{close: box.Close, use: func(word string) {
		key := check.Must(sender.Post(s.ctx, letters.Letter{Service: "print", Body: []byte(word)}))
		answer, err := sender.Answer(s.ctx, key)
		s.expect(word, answer, err)
	}}
}

func (s *stage) lease() part {
	own, other := s.meshes()
	voter := check.Must(lease.Vote(own, "job", filepath.Join(s.TempDir(), "job.lease")))
	check.Must(lease.Vote(other, "job", filepath.Join(s.TempDir(), "job.lease")))
	l := check.Must(lease.Open(own, "job", lease.Options{Voters: []zyre.ID{s.node.ID(), s.peer.ID()}}))
	return part{
		close: func(ctx context.Context) error { return errors.Join(l.Close(ctx), voter.Close(ctx)) },
		use: func(string) {
			term, err := l.Hold(s.ctx)
			s.check(err)
			s.check(term.Close(s.ctx))
		},
	}
}

func (s *stage) content() part {
	inbox := s.TempDir()
	check.Must(content.Attach(s.peer, content.Options{Inbox: inbox}))
	publisher := check.Must(content.Attach(s.node, content.Options{}))
	return part{close: publisher.Close, use: func(word string) {
		s.check(publisher.PublishReader(strings.NewReader(word), word))
		zyretest.Wait(s, func() bool {
			got, _ := os.ReadFile(filepath.Join(inbox, word))
			return string(got) == word
		}, "the file does not arrive")
	}}
}

// textSink passes the text of each record to a channel.
type textSink struct{ logLines }

func (s textSink) Append(_ context.Context, records []zrelog.Record) error {
	for i := range records {
		s.Write([]byte(records[i].Text))
	}
	return nil
}

func (s *stage) log() part {
	lines, _ := newLog()
	cfg := zyre.Config{Interface: "lo", BeaconPort: -1, Peers: s.node.Endpoints()}
	meshtest.Close(s, check.Must(collector.Start(s.ctx, collector.Config{Node: cfg, Sink: textSink{lines}})))
	reporter := zrelog.Attach(s.node, zrelog.Options{})
	return part{
		close: func(context.Context) error {
			reporter.Close()
			return nil
		},
		use: func(word string) {
			reporter.Log(zrelog.Info, "word "+word, nil)
			lines.await(s.T, "word "+word)
		},
	}
}

func (s *stage) metrics() part {
	m := metrics.New(s.node, metrics.Options{Messages: true})
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(m)
	joins := func() (n float64) {
		for _, family := range check.Must(registry.Gather()) {
			for _, series := range family.GetMetric() {
				if family.GetName() == "zyre_events_total" && series.GetLabel()[0].GetValue() == "JOIN" {
					n = series.GetCounter().GetValue()
				}
			}
		}
		return n
	}
	return part{
		close: func(context.Context) error {
			m.Close()
			return nil
		},
		use: func(word string) {
			before := joins()
			s.check(s.peer.Join(word))
			zyretest.Wait(s, func() bool { return joins() > before }, "the event is not counted")
		},
	}
}

func (s *stage) streams() part {
	listener := check.Must(s.node.Listen("tcp", ":80"))
	return part{
		close: func(context.Context) error { return listener.Close() },
		use: func(word string) {
			client := check.Must(s.peer.Dial(s.ctx, "tcp", s.node.ID().String()+":80"))
			check.Must(io.WriteString(client, word))
			s.check(client.Close())
			accepted := check.Must(listener.Accept())
			defer accepted.Close()
			got, err := io.ReadAll(accepted)
			s.expect(word, got, err)
		},
	}
}

func (s *stage) topics() part {
	sub := check.Must(s.node.Subscribe("words"))
	return part{
		close: func(context.Context) error { return sub.Close() },
		use: func(word string) {
			s.check(s.peer.WaitSubscribers(s.ctx, "words", 1))
			s.check(s.peer.Publish(s.ctx, "words", []byte(word)))
			for p, err := range sub.Messages(s.ctx) {
				s.expect(word, p.Payload, err)
				break
			}
		},
	}
}
