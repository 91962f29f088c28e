package zyre

import (
	"bytes"
	"context"
	"io"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"testing"
)

// resettingProxy forwards connections to a node's inbox, and resets each after up to limit bytes.
type resettingProxy struct {
	listener net.Listener
	limit    int64
	resets   atomic.Int64
	work     sync.WaitGroup
}

func listenForProxy(t *testing.T, limit int64) *resettingProxy {
	t.Helper()
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	p := &resettingProxy{listener: l, limit: limit}
	t.Cleanup(func() {
		l.Close()
		p.work.Wait()
	})
	return p
}

func (p *resettingProxy) endpoint() string { return "tcp://" + p.listener.Addr().String() }

func (p *resettingProxy) serve(to string) {
	for {
		client, err := p.listener.Accept()
		if err != nil {
			return
		}
		p.work.Go(func() { p.forward(client.(*net.TCPConn), to) })
	}
}

func (p *resettingProxy) forward(client *net.TCPConn, to string) {
	defer client.Close()
	dialed, err := net.Dial("tcp4", to)
	if err != nil {
		return
	}
	server := dialed.(*net.TCPConn)
	defer server.Close()
	p.work.Go(func() { _, _ = io.Copy(client, server) })
	if _, err := io.CopyN(server, client, p.limit/2+rand.Int64N(p.limit/2)); err == nil {
		p.resets.Add(1)
		_ = client.SetLinger(0)
		_ = server.SetLinger(0)
	}
}

// On real sockets, the caller of Whisper writes large messages itself. They must survive a reset
// although the caller overwrites its buffer.
func TestResetsLoseNothingWhileTheCallerReusesItsBuffer(t *testing.T) {
	t.Parallel()
	for name, security := range map[string]*Security{"plain": nil, "secure": {Allow: AllowAny}} {
		t.Run(name, func(t *testing.T) {
			proxy := listenForProxy(t, 8<<20)
			cfg := Config{Interface: "lo", BeaconPort: -1, NoReverse: true, Security: security}
			cfg.Advertise = []string{proxy.endpoint()}
			bob := startReal(t, cfg)
			proxy.work.Go(func() { proxy.serve(bob.inbox.Addr().String()) })
			cfg.Advertise = nil
			cfg.Peers = []string{proxy.endpoint()}
			if security != nil {
				cfg.Peers[0] += "|" + bob.Curve().Cert.PublicKey().String()
			}
			alice := startReal(t, cfg)
			awaitConnected(t, alice, bob)

			sizes := []int{1, 64, 255, 256, 16 << 10, 64 << 10, 1 << 20, 64, 64, 100_000}
			const count = 300
			sent := make(chan error, 1)
			go func() { sent <- whisperPatterns(t.Context(), alice, bob.ID(), sizes, count) }()
			for i := range count {
				ev := until(t, bob, "a whisper", func(ev *Event) bool { return ev.Kind == Whisper || ev.Kind == Exit })
				if ev.Kind == Exit || !bytes.Equal(ev.Frames[0], bytes.Repeat([]byte{byte(i)}, sizes[i%len(sizes)])) {
					t.Fatalf("in place of message %d: %.100s", i, &ev)
				}
			}
			send(t, <-sent)
			if resets := proxy.resets.Load(); resets < 3 {
				t.Errorf("only %d connections were reset", resets)
			}
		})
	}
}

// whisperPatterns sends count messages from one buffer. Each is filled with its number.
func whisperPatterns(ctx context.Context, from *Node, to ID, sizes []int, count int) error {
	var buf []byte
	for i := range count {
		buf = append(buf[:0], bytes.Repeat([]byte{byte(i)}, sizes[i%len(sizes)])...)
		if err := from.Whisper(ctx, to, buf); err != nil {
			return err
		}
		clear(buf)
	}
	return nil
}
