package cli

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestOnlyDeliverFailsForAVanishedPeer(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		daemon := meshtest.AddHost(lan, "daemon").Mesh.Node()
		sender := meshtest.AddHost(lan, "sender").Mesh.Node()
		gone := meshtest.AddHost(lan, "gone")
		time.Sleep(time.Second)
		gone.PowerOff()
		daemon.Whisper(t.Context(), gone.ID())
		delivery := new(lifecycle.Delivery)
		delivery.Attach(sender)
		delivery.Add(gone.ID(), lifecycle.Always)
		sender.Whisper(t.Context(), gone.ID())
		time.Sleep(5 * time.Second)

		began := time.Now()
		if err := lifecycle.Leave(daemon); err != nil || time.Since(began) > time.Second {
			t.Errorf("Leave returns %v after %v", err, time.Since(began))
		}
		var said strings.Builder
		cmd := new(cobra.Command)
		cmd.SetContext(t.Context())
		cmd.SetErr(&said)
		mtu := pathmtu.Start(sender, func(hole *pathmtu.Hole) { t.Error(hole) })
		defer mtu.Stop()
		if err := Deliver(cmd, delivery, mtu); !errors.Is(err, zyre.ErrUnconfirmed) || !strings.Contains(said.String(), "waiting") {
			t.Errorf("Deliver returns %v, and says %q", err, said.String())
		}
	})
}
