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

// sensor publishes one reading as soon as someone subscribes, and then stays online.
func sensor(ctx context.Context, _ string) error {
	node, err := zyre.Start(ctx, zyre.Config{Name: "sensor", Discard: true})
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	if err := node.WaitSubscribers(ctx, "home/kitchen/temperature", 1); err != nil {
		return err
	}
	time.Sleep(time.Second) // virtual time, so this is instant
	if err := node.PublishJSON(ctx, "home/kitchen/temperature", 21.5); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

func TestDashboard(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var out strings.Builder
		dashboard := lan.Host("dashboard", func(ctx context.Context, _ string) error {
			return run(ctx, log.New(&out, "", 0))
		})
		kitchen := lan.Host("kitchen", sensor)
		time.Sleep(time.Minute)
		kitchen.PowerOff()
		time.Sleep(time.Minute)
		dashboard.Stop()

		want := "ENTER \"sensor\"\nhome/kitchen/temperature: 21.5 °C\nEXIT \"sensor\"\n"
		if out.String() != want {
			t.Errorf("got:\n%swant:\n%s", out.String(), want)
		}
	})
}
