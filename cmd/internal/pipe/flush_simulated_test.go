//go:build long

package pipe

import (
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestFlushReportsTheMessagesOfEarlierLines(t *testing.T) {
	simulateBystander(t, func(t *testing.T, ann, bob, _ *client, send func()) {
		if strings.Contains(t.Name(), "map.") {
			bob.host.PowerOff()
			send()
			ann.ask("flush", "", `"result":{}`)
			return
		}
		send()
		ann.ask("flush", "", `"result":{}`)
		bob.host.PowerOff()
		send()
		ann.ask("flush", `"timeout":1`, `"code":-32003,"message":"some messages were not acknowledged within 1s`)
		ann.send(`"id":"flush","method":"flush"`)
		began := time.Now()
		ann.ask("whisper", `"peer":"cy"`, `"result":{}`)
		if took := time.Since(began); took > time.Second {
			t.Errorf("a later whisper took %v", took)
		}
		ann.want(`"id":"flush"`, `"code":-32003`, "bob")
		ann.ask("flush", "", `"result":{}`)
	})
}

// simulateSlowPeer runs a test in which bob receives 100 kB/s.
func simulateSlowPeer(t *testing.T, test func(t *testing.T, ann, bob *client)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := startClient(t, lan, "ann", zyre.Config{})
		defer ann.end()
		bob := startClient(t, lan, "bob", zyre.Config{})
		defer bob.end()
		bob.ask("map.set", `"map":"m","key":"old"`, `"result"`)
		ann.ask("map.get", `"map":"m","key":"old"`, `"result":{`)
		lan.SetLink(ann.host, bob.host, zyretest.Link{Rate: 100_000})
		test(t, ann, bob)
	})
}

func TestMapWritesWaitForASlowPeer(t *testing.T) {
	simulateSlowPeer(t, func(t *testing.T, ann, bob *client) {
		const keys = 30
		value := strings.Repeat("x", 100_000)
		for key := range keys {
			ann.send(`"method":"map.set","params":{"map":"m","key":"%d","text":%q}`, key, value)
		}
		if err := ann.finish(); err != nil {
			t.Fatal(err)
		}
		bob.ask("map.get", `"map":"m","key":"29"`, `"result":{`)
	})
}

// queueSlowRequests sends requests without an ID that take 2 s each.
func queueSlowRequests(p *client, count int) {
	for range count {
		p.send(`"method":"shout","params":{"group":"nobody","wait":2}`)
	}
}

func TestRequestsThatMakeProgressOutliveTheClient(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		ann.out.CloseWithError(syscall.EPIPE)
		ann.send(`"id":1,"method":"peers"`)
		queueSlowRequests(ann, 10)
		ann.send(`"method":"whisper","params":{"peer":"bob","text":"last"}`)
		ann.in.Close()
		bob.want(`"WHISPER"`, "last")
		if err := <-ann.ended; err != nil {
			t.Error(err)
		}
	})
}

func TestCanceledRequestsAreCounted(t *testing.T) {
	simulate(t, func(t *testing.T, ann, _ *client) {
		queueSlowRequests(ann, 10)
		time.Sleep(time.Second)
		ann.host.Stop()
		if err := ann.finish(); err == nil || !strings.Contains(err.Error(), "canceled 10 pending requests") {
			t.Errorf("got %v, want the number of canceled requests", err)
		}
	})
}
