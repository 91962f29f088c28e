package metrics_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre/metrics"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestResumedSessionsAndLostMessages(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, zyretest.Link{Delay: 50 * time.Millisecond}, "ann", "bob")
		ann := hosts[0].Mesh.Node()
		m := metrics.New(ann, metrics.Options{})
		defer m.Close()
		r := prometheus.NewPedanticRegistry()
		r.MustRegister(m)
		whisperInOutage := func(n int) {
			time.Sleep(10 * time.Second)
			lan.Partition(hosts[0].Host)
			for range n {
				check.Must(n, ann.Whisper(t.Context(), hosts[1].ID(), []byte("hello")))
			}
			time.Sleep(100 * time.Millisecond)
		}
		expect := func(resumed, retransmitted, lost uint64) {
			t.Helper()
			time.Sleep(2 * time.Minute)
			if s := ann.Stats(); s.Resumed != resumed || s.Retransmitted != retransmitted || s.Lost != lost {
				t.Fatalf("%d resumed, %d retransmitted, %d lost; want %d, %d, %d", s.Resumed, s.Retransmitted, s.Lost, resumed, retransmitted, lost)
			}
			awaitSeries(t, r, fmt.Sprint("zyre_resumed_sessions_total{} ", resumed),
				fmt.Sprint("zyre_retransmitted_messages_total{} ", retransmitted), fmt.Sprint("zyre_lost_messages_total{} ", lost))
		}

		whisperInOutage(3)
		lan.Reset(hosts[0].Host, hosts[1].Host)
		lan.Heal()
		expect(1, 3, 0)

		whisperInOutage(5)
		expect(1, 3, 5)
	})
}
