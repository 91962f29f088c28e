package rostercmd

import (
	"context"
	"encoding/json"
	"io"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestDevicesJoinWhileNobodyReadsTheOutput(t *testing.T) {
	hosttest.NewHome(t)
	mesh := meshtest.NewRoster(t, "")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		stdout, w := io.Pipe()
		defer stdout.Close()
		lan.Host("owner", func(ctx context.Context, _ string) error {
			defer w.Close()
			return runCommand(ctx, w, "roster", "invite", "s", "--count", "2", "--json", "--roster", mesh.Dir("owner"))
		})
		lines := json.NewDecoder(stdout)
		var in jsonInvite
		if err := lines.Decode(&in); err != nil {
			t.Fatal(err)
		}
		serials := []string{"A", "B"}
		for _, serial := range serials {
			joined := make(chan error, 1)
			lan.Host(serial, func(ctx context.Context, dir string) error {
				joined <- runCommand(ctx, io.Discard, "roster", "join", in.Code, "--serial", serial, "--roster", dir)
				return nil
			})
			if err := <-joined; err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Minute) // the invitation is complete before its output is read
		for _, serial := range serials {
			var member struct{ Name string }
			if err := lines.Decode(&member); err != nil || member.Name != "s-"+serial {
				t.Errorf("got %q and %v, want the line of s-%s", member.Name, err, serial)
			}
		}
		if _, err := io.Copy(io.Discard, stdout); err != nil {
			t.Error(err)
		}
	})
}
