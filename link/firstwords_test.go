package link

import (
	"bytes"
	"os"
	"testing"
	"time"
)

// The accepting end answers a greeting with a single write that holds its greeting and READY.
func TestTheAnswerToAGreetingIsOneWrite(t *testing.T) {
	client, server := tcp(t)
	deadline(t, client)
	write(t, client, greetingBytes("NULL", 0))
	go func() {
		if c, err := Open(server, true, Config{Socket: Router}); err == nil {
			c.Close()
		}
	}()
	want := append(greetingBytes("NULL", 0), unhex(t, routerReady)...)
	got := make([]byte, 512)
	if n, err := client.Read(got); err != nil || !bytes.Equal(got[:n], want) {
		t.Errorf("read % x, %v; want % x", got[:n], err, want)
	}
	write(t, client, unhex(t, dealerReady))
}

// With SpeaksFirst, READY is sent together with the first messages and not earlier.
func TestReadyIsSentWithTheFirstMessages(t *testing.T) {
	client, server := tcp(t)
	deadline(t, server)
	write(t, server, append(greetingBytes("NULL", 0), unhex(t, routerReady)...))
	c, err := Open(client, false, Config{Socket: Dealer, SpeaksFirst: true})
	if err != nil {
		t.Fatal(err)
	}
	discard(t, server, greetingSize)
	got := make([]byte, 512)
	if err := server.SetReadDeadline(time.Now().Add(20 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if n, err := server.Read(got); !os.IsTimeout(err) {
		t.Fatalf("before Start: % x, %v", got[:n], err)
	}
	deadline(t, server)
	c.Queue([]byte("hello"), nil)
	r := newTape()
	c.Start(r)
	want := append([]byte(ready(string(appendMetadata(nil, &Config{Socket: Dealer})))), encode(frames("hello"))...)
	if n, err := server.Read(got); err != nil || !bytes.Equal(got[:n], want) {
		t.Errorf("read % x, %v; want % x", got[:n], err, want)
	}
	c.Close()
	r.end(t)
}
