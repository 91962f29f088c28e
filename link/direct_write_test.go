//go:build (linux || darwin) && !portable

package link

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// The caller may change the content as soon as Flush has returned. Messages stay in order.
func TestLargeMessagesArriveUnchanged(t *testing.T) {
	e := connect(t, tcp, dealer, router)
	rnd := rand.New(rand.NewPCG(1, 2))
	body := make([]byte, 200_000)
	direct := 0
	count := long.Pick(300, 2000)
	for i := range count {
		size := rnd.IntN(len(body))
		if i%3 == 0 {
			size = rnd.IntN(100)
		}
		mine := body[:size]
		for k := range mine {
			mine[k] = byte(i)
		}
		w := e.d.QueueLarge([]byte{byte(i), byte(i >> 8)}, [][]byte{mine, mine[:size/2]})
		if w.direct {
			direct++
		}
		if i%5 == 0 {
			w.FlushBlocking()
		} else {
			w.Flush()
		}
		clear(mine)
	}
	if direct == 0 {
		t.Error("no message was written by its caller")
	}
	for i := range count {
		m := e.aTape.message(t)
		if len(m) != 3 || int(m[0][0])|int(m[0][1])<<8 != i {
			t.Fatalf("message %d has %d frames and head %x", i, len(m), m[0])
		}
		if want := bytes.Repeat([]byte{byte(i)}, len(m[1])); !bytes.Equal(m[1], want) || !bytes.Equal(m[2], want[:len(want)/2]) {
			t.Fatalf("message %d has changed on its way", i)
		}
	}
	if msgs, n := e.d.Queued(); msgs != 0 || n != 0 {
		t.Errorf("%d messages, %d bytes still queued", msgs, n)
	}
}

// A peer that doesn't read blocks the sender for a few milliseconds at most.
func TestLargeMessagesToAPeerThatDoesNotRead(t *testing.T) {
	client, c, r := openForRawPeer(t, router)
	body := make([]byte, 1<<20)
	began := time.Now()
	for i := range 50 {
		for k := range body {
			body[k] = byte(i)
		}
		c.QueueLarge(nil, [][]byte{body}).Flush()
	}
	if took := time.Since(began); took > soon/2 {
		t.Errorf("50 messages took %v", took)
	}
	got := make([]byte, 2+longHeader+len(body))
	for i := range 50 {
		deadline(t, client)
		for n := 0; n < len(got); {
			k, err := client.Read(got[n:])
			if err != nil {
				t.Fatal(err)
			}
			n += k
		}
		if want := bytes.Repeat([]byte{byte(i)}, len(body)); !bytes.Equal(got[2+longHeader:], want) {
			t.Fatalf("message %d has changed while it waited", i)
		}
	}
	r.written(t, 50)
}

func TestLargeMessagesToAConnectionThatCloses(t *testing.T) {
	long.Only(t)
	for range 50 {
		client, c, r := openForRawPeer(t, router)
		done := make(chan bool)
		go func() {
			for range 100 {
				c.QueueLarge(nil, [][]byte{make([]byte, 1<<20)}).FlushBlocking()
			}
			close(done)
		}()
		client.Close()
		next(t, done, "end of sending")
		c.Close()
		_ = r.end(t)
		c.awaitWriter()
	}
}
