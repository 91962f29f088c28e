package link

import (
	"errors"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/budget"
)

// introduced returns a Config that expects "hello" as the first message of a peer.
func introduced() Config {
	cfg := router
	cfg.Opening = &Opening{Message: 1000, Ends: func(head []byte) bool { return string(head) == "hello" }}
	return cfg
}

func TestOpeningLimitsMessages(t *testing.T) {
	large := strings.Repeat("x", 100_000)
	client, _, r := openForRawPeer(t, introduced())
	write(t, client, encode(frames("other", "content"))) // doesn't end the opening
	write(t, client, encode(frames(large)))
	sameMessage(t, r.message(t), "other", "content")
	if err := r.end(t); !errors.Is(err, ErrTooLarge) {
		t.Errorf("a large message before the introduction: %v", err)
	}

	client, _, r = openForRawPeer(t, introduced())
	write(t, client, append(encode(frames("hello", "content")), encode(frames(large, large))...)) // in one read
	sameMessage(t, r.message(t), "hello", "content")
	sameMessage(t, r.message(t), large, large)
}

func TestEndOpeningLiftsItsLimit(t *testing.T) {
	client, server := tcp(t)
	write(t, client, append(greetingBytes("NULL", 1), unhex(t, dealerReady)...))
	c, err := Open(server, true, introduced())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.EndOpening()
	r := newTape()
	c.Start(r)
	large := strings.Repeat("x", 100_000)
	write(t, client, encode(frames(large)))
	sameMessage(t, r.message(t), large)
}

// wait polls until ok accepts the number of bytes used.
func (b *Budget) wait(t *testing.T, ok func(used int64) bool) {
	t.Helper()
	for ctx := within(t); ; {
		used := (*budget.Pool)(b).Used()
		if ok(used) {
			return
		}
		select {
		case <-ctx.Done():
			t.Fatalf("the messages take %d bytes", used)
		case <-time.After(time.Millisecond):
		}
	}
}

func TestBudgetClosesTheConnectionWithoutProgress(t *testing.T) {
	cfg := router
	cfg.Unfinished = NewBudget(1 << 20)
	body := strings.Repeat("x", 700_000)
	wire := encode(frames("head", body))
	begin := func() (net.Conn, *recorder) {
		client, server := pipe(t)
		d, a := shake(t, client, server, dealer, cfg)
		t.Cleanup(func() { a.Close(); d.Close() })
		r := newTape()
		a.Start(r)
		// A pipe has no buffer: when the last byte is written, the others have counted as progress.
		write(t, client, wire[:599_999])
		write(t, client, wire[599_999:600_000])
		return client, r
	}
	_, stalled := begin()
	cfg.Unfinished.wait(t, func(used int64) bool { return used >= 600_000 })
	client, r := begin()
	if err := stalled.end(t); !errors.Is(err, ErrUnfinished) {
		t.Errorf("the message that stalled: %v", err)
	}
	write(t, client, wire[600_000:])
	sameMessage(t, r.message(t), "head", body)
	cfg.Unfinished.wait(t, func(used int64) bool { return used == 0 })
}

func TestBudgetCountsMessagesOfManyFrames(t *testing.T) {
	cfg := router
	cfg.Unfinished = NewBudget(1 << 20)
	client, _, r := openForRawPeer(t, cfg)
	var parts []string
	for range 50 {
		parts = append(parts, strings.Repeat("x", 10_000))
	}
	wire := encode(frames(parts...))
	write(t, client, wire[:len(wire)-1])
	cfg.Unfinished.wait(t, func(used int64) bool { return used >= 400_000 })
	client.Close()
	r.end(t)
	cfg.Unfinished.wait(t, func(used int64) bool { return used == 0 })
}

// The other connections always have more recent progress than the slow one.
func TestBudgetClosesTheConnectionsOfAKeyThatHoards(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := router
		cfg.Unfinished = NewBudget(200_000)
		body := strings.Repeat("x", 60_000)
		begin := func(dialed, accepted Config) (p recordPeer, rest []byte, r *recorder) {
			cfg.Curve = accepted.Curve
			client, server := pipe(t)
			d, a := shake(t, client, server, dialed, cfg)
			t.Cleanup(a.Close)
			r = newTape()
			a.Start(r)
			p = recordPeer{client, d.records.Session}
			wire := p.message(body)
			write(t, p, wire[:100])
			synctest.Wait()
			return p, wire[100:], r
		}
		slow, rest, r := begin(curveConfigs(t))
		hoarder, accepted := curveConfigs(t)
		_, _, first := begin(hoarder, accepted)
		for range 5 {
			begin(hoarder, accepted)
		}
		if err := first.end(t); !errors.Is(err, ErrUnfinished) {
			t.Errorf("the hoarder's first connection: %v", err)
		}
		write(t, slow, rest)
		sameMessage(t, r.message(t), body)
	})
}
