//go:build long

package pipe

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"
)

// flood whispers count messages of 64 KiB to bob.
func flood(t *testing.T, ann *client, count int) {
	bob, err := ann.node.WaitPeer(t.Context(), "bob")
	for i := 0; i < count && err == nil; i++ {
		err = ann.node.Whisper(t.Context(), bob.ID, []byte(strings.Repeat("x", 64<<10)))
	}
	if err != nil {
		t.Error(err)
	}
}

func TestAProgramThatDoesNotRead(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		const count = 300
		bob.send(`"method":"serve","params":{"service":"s"}`)
		flood(t, ann, count)
		time.Sleep(time.Minute)
		bob.conn.out.mu.Lock()
		if n := len(bob.conn.out.queue); n > maxQueued+65<<10 {
			t.Errorf("%d bytes wait", n)
		}
		bob.conn.out.mu.Unlock()
		ann.ask("peers", ``, `"state":"ready"`)
		ann.ask("call", `"service":"s","timeout":1`, `"code":-32002`)
		bob.send(`"method":"whisper","params":{"peer":"ann","text":"alive"}`)
		ann.want("alive")
		if r := <-bob.records; !strings.Contains(r.Text, "too slow") {
			t.Errorf("the log has %q", r.Text)
		}

		dropped := bob.want(`"type":"DROPPED"`)
		got := strings.Count(strings.Join(bob.skipped, ""), `"WHISPER"`)
		if !strings.Contains(dropped, fmt.Sprintf(`"count":%d}`, count-got)) {
			t.Errorf("%d of %d messages have come, and %s", got, count, dropped)
		}
	})
}

func TestAProgramThatKeepsUpMissesNothing(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		const count = 200
		flood(t, ann, count)
		for range count {
			bob.want(`"WHISPER"`)
			time.Sleep(stallTimeout / 20)
		}
	})
}

func TestShutdownDoesNotWaitForAProgramForever(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		ann.send(`"id":1,"method":"peers"`)
		ann.in.Close()
		if err := <-ann.ended; err == nil || !strings.Contains(err.Error(), "did not read its last responses") {
			t.Errorf("got %v", err)
		}
		bob.out.Close()
		if err := <-bob.ended; !errors.Is(err, errOutputBroken) {
			t.Errorf("got %v", err)
		}
	})
}

func TestAVerySlowProgramLosesNothing(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		const count = 200
		flood(t, ann, count)
		for range count {
			bob.want(`"WHISPER"`)
			time.Sleep(1500 * time.Millisecond)
		}
		if peers := ann.node.Peers(); len(peers) != 1 || peers[0].Queued != 0 {
			t.Errorf("the sender has %+v", peers)
		}
	})
}

// The session receives events in batches, and one batch takes this client longer than SlowPeer.
func TestASlowProgramIsNotDisconnectedWithinABatch(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		const count = 4000
		if _, err := ann.node.WaitPeer(t.Context(), "bob"); err != nil {
			t.Fatal(err)
		}
		for range count {
			if err := ann.node.Whisper(t.Context(), bob.node.ID(), []byte(strings.Repeat("x", 4000))); err != nil {
				t.Fatal(err)
			}
		}
		for range 100 {
			bob.want(`"WHISPER"`)
			time.Sleep(time.Second)
		}
		if peers := ann.node.Peers(); len(peers) != 1 || peers[0].Queued == 0 {
			t.Errorf("the sender has %+v, want a peer with a backlog", peers)
		}
	})
}

// A program that serializes its writes with one lock may read nothing while a write is blocked.
func TestRequestsAreAcceptedWhileEventsAreQueued(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		flood(t, ann, 200)
		time.Sleep(time.Minute)
		for i := range 2 * maxPending {
			bob.send(`"id":%d,"method":"join","params":{"group":"G"}`, i)
		}
		bob.want(fmt.Sprintf(`"id":%d,`, 2*maxPending-1))
	})
}

func TestLostMessagesFailTheCommand(t *testing.T) {
	simulate(t, func(t *testing.T, ann, bob *client) {
		ann.ask("whisper", `"peer":"bob"`, `"result":{}`)
		bob.host.PowerOff()
		ann.ask("whisper", `"peer":"bob"`, `"result":{}`)
		ann.want(`"type":"EXIT"`, `"lost":`)
		ann.end()
		if err := <-ann.ended; err == nil || !strings.Contains(err.Error(), "may be lost") {
			t.Errorf("got %v", err)
		}
	})
}
