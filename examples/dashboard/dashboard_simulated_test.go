package main

import (
	"context"
	"log"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// sensor publishes one reading, and then stays online.
func sensor(ctx context.Context, _ string) error {
	node, err := zyre.Start(ctx, zyre.Config{Name: "sensor", Discard: true})
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	if err := node.PublishRetained("home/kitchen/temperature", []byte("21.5")); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

func TestDashboard(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var text strings.Builder
		out := log.New(&text, "", 0)
		kitchen := lan.Host("kitchen", sensor)
		time.Sleep(time.Minute) // virtual time, so this is instant
		dashboard := lan.Host("dashboard", func(ctx context.Context, _ string) error {
			return run(ctx, out)
		})
		time.Sleep(time.Minute)
		// The replacement has the same name, and starts while the old node is still listed.
		kitchen.PowerOff()
		kitchen = lan.Host("replacement", sensor)
		time.Sleep(time.Minute)
		out.Print("power cut")
		kitchen.PowerOff()
		time.Sleep(time.Minute)
		dashboard.Stop()

		const reading = "home/kitchen/temperature: \"21.5\"\n"
		want := reading + reading + "power cut\nhome/kitchen/temperature: offline\n"
		if text.String() != want {
			t.Errorf("got:\n%swant:\n%s", text.String(), want)
		}
	})
}
