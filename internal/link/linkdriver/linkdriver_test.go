package linkdriver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

var errFrames = errors.New("too many frames")

// parser is a link.Handler that reads each message as a number.
type parser struct {
	numbers []int
	bad     []error
	done    chan struct{} // closed when the number 9 has arrived
}

func (p *parser) Receive(_ *link.Conn, b *link.Batch) {
	var bad []error
	p.numbers, bad = Parse(p.numbers, b, func(frame []byte) (int, error) { return strconv.Atoi(string(frame)) }, errFrames)
	p.bad = append(p.bad, bad...)
	if slices.Contains(p.numbers, 9) {
		close(p.done)
	}
}

func (*parser) Wrote(*link.Conn, int, int) {}
func (*parser) Closed(*link.Conn, error)   {}

func TestParseSkipsMalformedMessages(t *testing.T) {
	p := &parser{numbers: []int{0}, done: make(chan struct{})}
	cfg := link.Config{Socket: link.Dealer, Accept: []link.SocketType{link.Dealer}}
	accepted := make(chan *link.Conn, 1)
	listener, err := link.Listen(t.Context(), "127.0.0.1:0", cfg, func(c *link.Conn) { accepted <- c })
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := link.Dial(t.Context(), []zre.Endpoint{{Host: "127.0.0.1", Port: listener.Addr().Port()}}, cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	client.Start(new(parser))
	client.Queue([]byte("1"), nil)
	client.Queue([]byte("x"), nil)
	client.Queue([]byte("2"), [][]byte{[]byte("3")})
	client.Queue([]byte("9"), nil)
	client.Flush()
	server := <-accepted
	defer server.Close()
	server.Start(p)
	<-p.done
	if got, want := fmt.Sprint(p.numbers, p.bad), `[0 1 9] [strconv.Atoi: parsing "x": invalid syntax too many frames]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestReuseKeepsOnlySmallLists(t *testing.T) {
	small := slices.Repeat([]int{1}, keepMsgs)[:keepMsgs:keepMsgs]
	if got := Reuse(small); len(got) != 0 || cap(got) != keepMsgs || small[0] != 0 {
		t.Errorf("length %d, capacity %d, old element %d", len(got), cap(got), small[0])
	}
	if got := Reuse(make([]int, 1, keepMsgs+1)); got != nil {
		t.Errorf("a list of capacity %d is kept", cap(got))
	}
}

func TestAwait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan struct{})
		result := make(chan error, 1)
		hurried := false
		go func() { result <- Await(ctx, done, func() { hurried = true }) }()
		cancel()
		synctest.Wait()
		if !hurried || len(result) > 0 {
			t.Error("want Await to call hurry, and to keep waiting")
		}
		close(done)
		if err := <-result; !errors.Is(err, context.Canceled) {
			t.Errorf("got %v", err)
		}
		for range 30 { // select chooses at random if both have happened
			if err := Await(ctx, done, nil); err != nil {
				t.Fatalf("after the work is done: %v", err)
			}
		}
	})
}
