package roster_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "roster")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	owner := filepath.Join(dir, "office")
	sensor := filepath.Join(dir, "s1")
	err = errors.Join(
		roster.Init(owner, "office"),
		roster.SetRules(owner, "office call reboot\n* serve reboot"),
		roster.Add(owner, sensor, "s1", "sensor"))
	if err != nil {
		log.Fatal(err)
	}

	// On the sensor. Interface and BeaconPort keep this example off the network.
	node, err := roster.Start(ctx, sensor, zyre.Config{Discard: true, Interface: "lo", BeaconPort: -1})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close(ctx)
	self, _ := node.Identity(node.ID())
	fmt.Println(self.Name, self.Roles)
	mesh, err := service.Attach(node, service.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer mesh.Close(ctx)
	_, err = mesh.Call(ctx, "reboot", nil)
	fmt.Println(errors.Is(err, roster.ErrDenied))
	// Output:
	// s1 [sensor]
	// true
}
