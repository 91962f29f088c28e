package shared_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

// startMesh starts a node with services, which connects only to the given endpoints. An
// application omits Interface, BeaconPort and Peers, and then discovers its peers automatically.
func startMesh(ctx context.Context, peers ...string) (m *service.Mesh, stop func()) {
	node, err := zyre.Start(ctx, zyre.Config{Discard: true, Interface: "lo", BeaconPort: -1, Peers: peers})
	if err != nil {
		log.Fatal(err)
	}
	m, err = service.Attach(node, service.Options{})
	if err != nil {
		log.Fatal(err)
	}
	return m, func() {
		node.Shutdown(ctx)
	}
}

// Ann writes a key before Bob has started. Bob receives it when the nodes connect.
func Example() {
	ctx := context.Background()
	ann, stopAnn := startMesh(ctx)
	defer stopAnn()
	atAnn, err := shared.Open(ctx, ann, "lobby", shared.Options{}) // The first member waits two seconds for others.
	if err != nil {
		log.Fatal(err)
	}
	defer atAnn.Close(ctx)
	if err := atAnn.Set(ctx, "ann", []byte("ready"), shared.Bound()); err != nil {
		log.Fatal(err)
	}

	bob, stopBob := startMesh(ctx, ann.Node().Endpoints()[0])
	defer stopBob()
	atBob, err := shared.Open(ctx, bob, "lobby", shared.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer atBob.Close(ctx)
	for change, err := range atBob.Watch(ctx, "") {
		if err != nil {
			log.Fatal(err)
		}
		if change.New != nil {
			fmt.Printf("%s is %s\n", change.Key, change.New.Value)
			break
		}
	}
	// Output: ann is ready
}

// A sensor shares its reading, which expires after a minute, and prints those of all sensors.
func ExampleOf() {
	ctx := context.Background()
	m, stop := startMesh(ctx)
	defer stop()
	sensors, err := shared.Open(ctx, m, "sensors", shared.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer sensors.Close(ctx)

	type reading struct{ Celsius float64 }
	readings := shared.Of[reading](sensors)
	if err := readings.Set(ctx, "hall/north", reading{21.5}, shared.TTL(time.Minute)); err != nil {
		log.Fatal(err)
	}
	for key, entry := range readings.All("hall/") {
		fmt.Println(key, entry.Value.Celsius)
	}
}
