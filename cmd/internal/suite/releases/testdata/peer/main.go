// Command peer is a node that echoes topic messages and streams. For each name on its standard input,
// it checks the echoes of that peer, and prints how the two are connected. With -role, it serves or makes calls,
// or updates the record of a lease, instead.
//
// It is built with the packages of the last release too, so it may use only their API.
package main

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zyre"
)

var (
	name        = flag.String("name", "", "the name of the node")
	staticPeer  = flag.String("peer", "", "the `endpoints` to connect to, separated by commas")
	secret      = flag.String("secret", "", "encrypt with this `passphrase`")
	isRelay     = flag.Bool("relay", false, "forward for other nodes")
	noReverse   = flag.Bool("no-reverse", false, "open no reverse connections")
	hasFirewall = flag.Bool("firewall", false, "drop outgoing connections, except those to -peer")
)

func main() {
	flag.Parse()
	ctx := context.Background()
	cfg := config()
	node := must(zyre.Start(ctx, cfg))
	if *role == "" {
		go echoTopics(ctx, node, must(node.Subscribe("ask/"+*name+"/+")))
		go echoStreams(node, must(node.Listen("tcp", ":7")))
	}
	answers := must(node.Subscribe("answer/" + *name + "/#"))

	endpoint, _, _ := strings.Cut(node.Endpoints()[0], "|")
	if cfg.Security != nil {
		endpoint += "|" + cfg.Security.Cert.PublicKey().String()
	}
	out := json.NewEncoder(os.Stdout)
	check(out.Encode(map[string]string{"type": "READY", "peer": node.ID().String(), "endpoint": endpoint}))
	switch *role {
	case "server":
		serve(node)
	case "caller":
		call(node, out)
	case "holder":
		count(ctx, node, out)
		return
	}
	for names := bufio.NewScanner(os.Stdin); names.Scan(); {
		peer := must(node.WaitPeer(ctx, names.Text()))
		probeTopics(ctx, node, answers, peer)
		probeStream(ctx, node, peer)
		peer, _ = node.Peer(peer.ID)
		check(out.Encode(map[string]string{"type": "PROBED", "path": peer.Path, "relay": peer.Relay.String(), "cipher": peer.Cipher}))
	}
}

func config() zyre.Config {
	cfg := zyre.Config{
		Name:       *name,
		Listen:     "127.0.0.1:0",
		BeaconPort: -1,
		Relay:      *isRelay,
		NoReverse:  *noReverse,
		Discard:    true,
		Logger:     slog.Default(),
	}
	if *staticPeer != "" {
		cfg.Peers = strings.Split(*staticPeer, ",")
	}
	if *secret != "" {
		cfg.Security = &zyre.Security{Cert: must(curve.Generate()), Secret: *secret}
	}
	if *hasFirewall {
		address, _, _ := strings.Cut(strings.TrimPrefix(*staticPeer, "tcp://"), "|")
		cfg.Network = firewall{allowed: address}
	}
	return cfg
}

// echoTopics publishes each message for ask/RECEIVER/SENDER again as answer/SENDER/RECEIVER.
func echoTopics(ctx context.Context, node *zyre.Node, questions *zyre.Subscription) {
	for m, err := range questions.Messages(ctx) {
		check(err)
		topic := "answer/" + m.Name + "/" + *name
		check(node.WaitSubscribers(ctx, topic, 1))
		check(node.Publish(ctx, topic, m.Payload))
	}
}

// probeTopics publishes messages that share a batch and messages that exceed one, and expects them back in order.
func probeTopics(ctx context.Context, node *zyre.Node, answers *zyre.Subscription, peer zyre.Peer) {
	topic := "ask/" + peer.Name + "/" + *name
	check(node.WaitSubscribers(ctx, topic, 1))
	var sent [][]byte
	for _, size := range []int{0, 1, 127, 128, 255, 256, 20_000, 300_000, 5} {
		payload := randomBytes(size)
		sent = append(sent, payload)
		check(node.Publish(ctx, topic, payload))
	}
	for m, err := range answers.Messages(ctx) {
		check(err)
		if m.Topic != "answer/"+*name+"/"+peer.Name || !bytes.Equal(m.Payload, sent[0]) {
			log.Fatalf("got %d bytes for %s, want the echo of %d bytes", len(m.Payload), m.Topic, len(sent[0]))
		}
		sent = sent[1:]
		if len(sent) == 0 {
			return
		}
	}
	log.Fatalf("%d echoes are missing", len(sent))
}

// echoStreams answers each stream with the caller's ID, followed by all that it sends.
func echoStreams(node *zyre.Node, listener net.Listener) {
	for {
		conn := must(listener.Accept())
		caller, _, _ := node.WhoIs(conn.RemoteAddr().String())
		must(io.WriteString(conn, caller.ID.String()))
		must(io.Copy(conn, conn))
		check(conn.Close())
	}
}

// probeStream sends many records, closes its direction, and expects the echo and a clean end.
func probeStream(ctx context.Context, node *zyre.Node, peer zyre.Peer) {
	conn := must(node.Dial(ctx, "tcp", peer.Name+":7"))
	defer conn.Close()
	sent := randomBytes(1<<20 + 1)
	go func() {
		must(conn.Write(sent))
		check(conn.(interface{ CloseWrite() error }).CloseWrite())
	}()
	want := append([]byte(node.ID().String()), sent...)
	if got := must(io.ReadAll(conn)); !bytes.Equal(got, want) {
		log.Fatalf("the stream returned %d bytes that begin with %.32q, want %d that begin with %.32q", len(got), got, len(want), want)
	}
}

// firewall is loopback with a filter for outgoing connections, which needs no root.
type firewall struct{ allowed string }

func (f firewall) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	if address != f.allowed {
		<-ctx.Done()
		return nil, fmt.Errorf("the firewall drops packets to %s: %w", address, ctx.Err())
	}
	return new(net.Dialer).DialContext(ctx, network, address)
}

func (firewall) Listen(network, address string) (net.Listener, error) {
	return net.Listen(network, address)
}

func (firewall) ListenPacket(_, _ string) (net.PacketConn, error) { return nil, errors.ErrUnsupported }

func (firewall) Addrs() []netip.Prefix { return []netip.Prefix{netip.MustParsePrefix("127.0.0.1/8")} }

func randomBytes(size int) []byte {
	b := make([]byte, size)
	rand.Read(b)
	return b
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
