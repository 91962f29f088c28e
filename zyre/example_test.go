package zyre_test

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// onLoopback is the Config of nodes that stay on this host and discover no other nodes, so that
// the examples behave the same everywhere. An application leaves Interface and BeaconPort at zero.
func onLoopback() zyre.Config {
	c, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		panic(err)
	}
	defer c.Close()
	return zyre.Config{Interface: "lo", BeaconPort: c.LocalAddr().(*net.UDPAddr).Port}
}

// startTwo starts alice and bob. bob is in the group CHAT.
func startTwo(ctx context.Context) (alice, bob *zyre.Node) {
	cfg := onLoopback()
	cfg.Name = "alice"
	alice, err := zyre.Start(ctx, cfg)
	if err != nil {
		panic(err)
	}
	cfg.Name, cfg.Groups = "bob", []string{"CHAT"}
	if bob, err = zyre.Start(ctx, cfg); err != nil {
		panic(err)
	}
	return alice, bob
}

// Two nodes discover each other, and one greets the other.
func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Close(ctx)
	defer bob.Close(ctx)

	for ev, err := range alice.Events(ctx) {
		if err != nil {
			fmt.Println(err)
			return
		}
		if ev.Kind == zyre.Enter {
			if err := alice.Whisper(ctx, ev.Peer, []byte("hello, "+ev.Name)); err != nil {
				fmt.Println(err)
			}
			break
		}
	}
	for ev, err := range bob.Events(ctx) {
		if err != nil {
			fmt.Println(err)
			return
		}
		if ev.Kind == zyre.Whisper {
			fmt.Printf("%s whispers: %s\n", ev.Name, ev.Frames[0])
			break
		}
	}
	// Output: alice whispers: hello, bob
}

// The events that a node receives from the time a peer connects until it exits.
func ExampleNode_Events() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Close(ctx)

	for ev, err := range alice.Events(ctx) {
		if err != nil {
			fmt.Println(err)
			return
		}
		switch fmt.Print(ev.Name, " ", ev.Kind); ev.Kind {
		case zyre.Join:
			fmt.Print(" ", ev.Group)
			_ = bob.Shout(ctx, "CHAT", []byte("nobody else is in")) // alice is not a member
			_ = bob.Leave("CHAT")
		case zyre.Leave:
			fmt.Print(" ", ev.Group)
			_, _ = bob.WaitPeer(ctx, "alice") // He may not say goodbye to a node that has yet to enter.
			_ = bob.Close(ctx)
		case zyre.Exit:
			fmt.Print(" ", ev.Reason)
		}
		if fmt.Println(); ev.Kind == zyre.Exit {
			break
		}
	}
	// Output:
	// bob ENTER
	// bob JOIN CHAT
	// bob LEAVE CHAT
	// bob EXIT goodbye
}

// A shout reaches every member of a group. Its sender need not be a member.
func ExampleNode_Shout() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Close(ctx)
	defer bob.Close(ctx)

	for ev := range alice.Events(ctx) {
		if ev.Kind == zyre.Join && ev.Group == "CHAT" {
			break
		}
	}
	if err := alice.Shout(ctx, "CHAT", []byte("subject"), []byte("text")); err != nil {
		fmt.Println(err)
	}
	for ev := range bob.Events(ctx) {
		if ev.Kind == zyre.Shout {
			fmt.Printf("%s in %s: %q\n", ev.Name, ev.Group, ev.Frames)
			break
		}
	}
	// Output: alice in CHAT: ["subject" "text"]
}

// Peers lists the peers, so an application need not collect events.
func ExampleNode_Peers() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Close(ctx)
	defer bob.Close(ctx)

	for ev := range alice.Events(ctx) {
		if ev.Kind == zyre.Join {
			break
		}
	}
	for _, p := range alice.Peers() {
		fmt.Println(p.Name, p.Groups, p.State)
	}
	fmt.Println(len(alice.PeersByGroup("CHAT")), "in CHAT")
	// Output:
	// bob [CHAT] READY
	// 1 in CHAT
}

// Config.Peers connects nodes that beacons do not reach.
func ExampleConfig_peers() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, err := zyre.Start(ctx, zyre.Config{Name: "alice", Interface: "lo", BeaconPort: -1, Discard: true})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer alice.Close(ctx)
	bob, err := zyre.Start(ctx, zyre.Config{
		Name: "bob", Interface: "lo", BeaconPort: -1, Peers: alice.Endpoints(),
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	defer bob.Close(ctx)
	ev, err := bob.Recv(ctx)
	fmt.Println(ev.Name, ev.Kind, err)
	// Output: alice ENTER <nil>
}

// The candidate with the lowest ID becomes the leader.
func ExampleNode_Leader() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	cfg := zyre.Config{Interface: "lo", BeaconPort: -1, Contest: []string{"CHAT"}, Discard: true}
	cfg.Name, cfg.ID = "alice", zyre.ID{0: 1}
	alice, err := zyre.Start(ctx, cfg)
	if err != nil {
		fmt.Println(err)
		return
	}
	cfg.Name, cfg.ID, cfg.Peers = "bob", zyre.ID{0: 2}, alice.Endpoints()
	bob, err := zyre.Start(ctx, cfg)
	if err != nil {
		fmt.Println(err)
		return
	}
	defer bob.Close(ctx)

	err = bob.WaitFor(ctx, func() bool { id, ok := bob.Leader("CHAT"); return ok && id == alice.ID() })
	fmt.Println("alice leads:", err == nil)
	alice.Close(ctx)
	err = bob.WaitFor(ctx, func() bool { id, ok := bob.Leader("CHAT"); return ok && id == bob.ID() })
	fmt.Println("bob leads:", err == nil)
	// Output:
	// alice leads: true
	// bob leads: true
}

// Waiting consumes no events.
func ExampleNode_WaitPeer() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Close(ctx)
	defer bob.Close(ctx)

	peer, err := alice.WaitPeer(ctx, "bob")
	if err != nil {
		fmt.Println(err)
		return
	}
	members, err := alice.WaitGroup(ctx, "CHAT", 1)
	if err != nil {
		fmt.Println(err)
		return
	}
	ev, err := alice.Recv(ctx)
	fmt.Println(peer.Name, len(members), ev.Kind, err)
	// Output: bob 1 ENTER <nil>
}

// WhisperBatch sends many messages with one call. Borrow receives them without
// allocating.
func ExampleNode_WhisperBatch() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Close(ctx)
	defer bob.Close(ctx)
	peer, err := alice.WaitPeer(ctx, "bob")
	if err != nil {
		fmt.Println(err)
		return
	}

	var jobs [][][]byte // messages, each a list of frames
	for i := range 1000 {
		jobs = append(jobs, [][]byte{fmt.Appendf(nil, "job %d", i)})
	}
	queued, err := alice.WhisperBatch(ctx, peer.ID, jobs...)
	fmt.Println("queued:", queued, err)

	done := 0
	for ev, err := range bob.Borrow(ctx) {
		if err != nil {
			fmt.Println(err)
			return
		}
		if ev.Kind != zyre.Whisper {
			continue
		}
		if done++; done == len(jobs) {
			fmt.Printf("the last one: %s\n", ev.Frames[0]) // copy what you keep
			break
		}
	}
	// Output:
	// queued: 1000 <nil>
	// the last one: job 999
}
