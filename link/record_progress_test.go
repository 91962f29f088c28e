package link

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/record"
)

// The message that began first must survive, because it is the one that still arrives.
func TestBudgetKeepsTheConnectionWhoseRecordsArrive(t *testing.T) {
	const size = 4 * firstBodyAlloc
	body := strings.Repeat("x", size)
	stream := encode(frames(body))
	for name, payload := range map[string]int{"small": smallRecord, "large": record.MaxPayload} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg := router
				cfg.Unfinished = NewBudget(size * 7 / 4)
				send := func(p recordPeer, plain []byte) {
					for part := range slices.Chunk(plain, payload) {
						wire := p.seal(part)
						write(t, p, wire[:10]) // the header arrives before the rest
						write(t, p, wire[10:])
					}
					<-time.After(time.Second)
				}
				begin := func(n int) (recordPeer, *recorder) {
					p, c := openForRawRecords(t, pipe, cfg)
					r := newTape()
					c.Start(r)
					send(p, stream[:n])
					return p, r
				}
				const first = size / 16
				p, active := begin(first)
				_, stalled := begin(size - 1)
				send(p, stream[first:])
				sameMessage(t, active.message(t), body)
				if err := stalled.end(t); !errors.Is(err, ErrUnfinished) {
					t.Errorf("the connection that stalled: %v", err)
				}
			})
		})
	}
}

func TestALaterRecordEndsThePingTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, c := openForRawRecords(t, pipe, router)
		r := newTape()
		c.Start(r)
		write(t, p, p.seal(unhex(t, "0407 0450494e47 000a"))) // PING with a timeout of 1 s
		readRecord(t, p)                                      // PONG
		write(t, p, p.seal(unhex(t, "0405 04504f4e47")))      // a command counts as traffic too
		<-time.After(2 * time.Second)
		if len(r.closed) > 0 {
			t.Errorf("the connection has ended: %v", <-r.closed)
		}
	})
}

// Another connection may take the large buffer from the pool, and would overwrite the bytes.
func TestASmallPartialRecordLeavesTheLargeBuffer(t *testing.T) {
	var p partialRecord
	p.keep([]byte("large next"), record.Header{Length: longHeader, Payload: largeFrame})
	pooled := p.large
	p.keep(p.data[len("large "):], record.Header{})
	if string(p.data) != "next" || p.large != nil {
		t.Fatalf("kept %q, and the large buffer: %v", p.data, p.large != nil)
	}
	if &p.data[0] == &pooled[0] {
		t.Error("the bytes are in a buffer that is back in its pool")
	}
}
