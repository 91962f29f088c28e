package demo

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func (d *demo) retain(ctx context.Context) error {
	const topic, filter = "home/kitchen/temperature", "home/+/temperature"
	d.text.para("Alice publishes a retained value. Bob subscribes to " + filter + " only afterwards, and still gets it.")
	if err := d.nodes[alice].PublishRetained(topic, []byte("21.5")); err != nil {
		return err
	}
	subscribed := time.Now()
	sub, err := d.nodes[bob].Subscribe(filter)
	if err != nil {
		return err
	}
	defer sub.Close()
	for m, err := range sub.Messages(ctx) {
		if err != nil {
			return fmt.Errorf("waiting for the retained value: %w", err)
		}
		d.text.fact("bob received %s = %s from %s after %s", m.Topic, m.Payload, m.Name, since(subscribed))
		break
	}
	return nil
}

func (d *demo) call(ctx context.Context) error {
	const name, request = "upper", "hello"
	d.text.para("Alice offers a service. Bob calls it by name, without knowing who runs it.")
	server, err := service.Of(d.nodes[alice])
	if err != nil {
		return err
	}
	upper := func(_ context.Context, r *service.Request) ([]byte, error) { return bytes.ToUpper(r.Body), nil }
	if _, err := server.Serve(name, upper); err != nil {
		return err
	}
	client, err := service.Of(d.nodes[bob])
	if err != nil {
		return err
	}
	called := time.Now()
	response, err := client.Call(ctx, name, []byte(request))
	if err != nil {
		return err
	}
	d.text.fact("%s(%q) returned %q after %s", name, request, response, since(called))
	return nil
}

func (d *demo) fetchPage(ctx context.Context) error {
	const url = "http://" + alice + "/"
	d.text.para("Unmodified net/http runs over the mesh, with node names as host names.")
	listener, err := d.nodes[alice].Listen("tcp", ":80")
	if err != nil {
		return err
	}
	server := &http.Server{Handler: http.HandlerFunc(d.greet), ReadHeaderTimeout: stepTimeout}
	defer func() { _ = server.Close() }()                // Its only request is over.
	d.watchers.Go(func() { _ = server.Serve(listener) }) // If it fails, so does the request.

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	transport := &http.Transport{DialContext: d.nodes[bob].Dial, DisableKeepAlives: true}
	asked := time.Now()
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	page, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return err
	}
	d.text.fact("bob's GET %s returned %s, %q, after %s", url, response.Status, page, since(asked))
	return nil
}

// greet is alice's web page.
func (d *demo) greet(w http.ResponseWriter, r *http.Request) {
	peer, _, _ := d.nodes[alice].WhoIs(r.RemoteAddr)
	_, _ = io.WriteString(w, "hello, "+peer.Name) // The client notices a failure.
}

// The messages that dave publishes, and the bytes after which his connection breaks: about half of them.
const (
	counterTopic = "counter"
	counterEnd   = 10_000
	breakAfter   = 50_000
)

func (d *demo) breakConnection(ctx context.Context) (err error) {
	d.text.para(fmt.Sprintf("Dave publishes %d numbered messages to Bob, over a network that resets their "+
		"TCP connection halfway through.", counterEnd))
	sub, err := d.nodes[bob].Subscribe(counterTopic)
	if err != nil {
		return err
	}
	defer sub.Close()
	network := &faultyNetwork{limit: breakAfter}
	sender, err := zyre.Start(ctx, zyre.Config{
		Name: dave, Network: network, BeaconPort: -1, Peers: d.nodes[bob].Endpoints()[:1],
		Discard: true, Logger: d.opt.Logger,
	})
	if err != nil {
		return fmt.Errorf("starting dave: %w", err)
	}
	defer func() { err = errors.Join(err, sender.Close(ctx)) }()
	if err := sender.WaitSubscribers(ctx, counterTopic, 1); err != nil {
		return err
	}
	began := time.Now()
	for i := range counterEnd {
		if err := sender.Publish(ctx, counterTopic, []byte(strconv.Itoa(i))); err != nil {
			return err
		}
	}
	received, err := countInOrder(ctx, sub)
	if err != nil {
		return err
	}
	lost := network.lost.Load()
	if lost == 0 || sender.Stats().Resumed == 0 {
		return errors.New("the connection did not break")
	}
	d.text.fact("the network lost %d bytes; dave reconnected and resumed the session", lost)
	d.text.fact("bob received %d of %d, each once and in order, in %s", received, counterEnd, since(began))
	return nil
}

// countInOrder receives the numbers up to counterEnd, and fails if one is missing, repeated or out of order.
func countInOrder(ctx context.Context, sub *zyre.Subscription) (received int, _ error) {
	for m, err := range sub.Messages(ctx) {
		if err != nil {
			return received, fmt.Errorf("waiting for message %d: %w", received, err)
		}
		if string(m.Payload) != strconv.Itoa(received) {
			return received, fmt.Errorf("bob received message %s instead of %d", m.Payload, received)
		}
		received++
		if received == counterEnd {
			break
		}
	}
	return received, nil
}
