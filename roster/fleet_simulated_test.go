package roster_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func inviteFleet(lan *zyretest.LAN, mesh *meshtest.Roster, host string, cfg zyre.Config, fleet roster.Fleet) *invitation {
	in := &invitation{done: make(chan error, 1)}
	shown := make(chan roster.Invitation, 1)
	in.Host = lan.Host(host, func(ctx context.Context, _ string) (err error) {
		in.members, err = roster.InviteFleet(ctx, mesh.Dir("owner"), cfg, fleet, func(i roster.Invitation) { shown <- i })
		close(shown)
		in.done <- err
		return nil
	})
	in.Invitation = <-shown
	return in
}

func TestAFleetInvitationResumesUntilItExpires(t *testing.T) {
	long.Only(t)
	mesh := meshtest.NewRoster(t, "")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		began := time.Now()
		cfg := zyre.Config{BeaconPort: -1, Listen: "5000", Advertise: []string{"tcp://owner:5000"}}
		fleet := roster.Fleet{Prefix: "s", Count: 2, For: time.Minute}
		first := inviteFleet(lan, mesh, "first", cfg, fleet)
		time.Sleep(20 * time.Second)
		first.Stop()
		if err := <-first.done; !errors.Is(err, context.Canceled) {
			t.Errorf("the stopped invitation gives %v", err)
		}
		second := inviteFleet(lan, mesh, "owner", cfg, fleet)
		if second.Code != first.Code || second.Peers[0] != first.Peers[0] {
			t.Errorf("%v was resumed as %v", first.Invitation, second.Invitation)
		}
		check.NoError(t, <-join(lan, mesh, "a", "a", first.Code, zyre.Config{BeaconPort: -1, Peers: first.Peers[:1]}))
		second.SetClock(began.Add(-time.Hour))
		err := <-second.done
		if !errors.Is(err, context.DeadlineExceeded) || !strings.HasSuffix(err.Error(), "1 of 2 slots were used") {
			t.Errorf("the expired invitation gives %v", err)
		}
		if elapsed := time.Since(began); elapsed < time.Minute || elapsed > 70*time.Second {
			t.Errorf("the invitation lasted %v", elapsed)
		}
		if saved, err := rosterfile.Dir(mesh.Dir("owner")).Invitation("s"); err != nil || !saved.HasEnded {
			t.Errorf("the directory has %+v, %v", saved, err)
		}
	})
}

func TestAUsedUpCodeAdvisesExtendingIt(t *testing.T) {
	long.Only(t)
	mesh := meshtest.NewRoster(t, "")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		in := inviteFleet(lan, mesh, "first", zyre.Config{}, roster.Fleet{Prefix: "s", Count: 1})
		check.NoError(t, errors.Join(<-join(lan, mesh, "a", "a", in.Code, zyre.Config{}), <-in.done))
		list, err := roster.Read(mesh.Dir("owner"))
		check.NoError(t, err)
		name := list.Members[len(list.Members)-1].Name
		check.NoError(t, roster.Remove(mesh.Dir("owner"), name))
		inviteFleet(lan, mesh, "owner", zyre.Config{}, roster.Fleet{Prefix: "s", Readmit: name}) // keeps running without a free slot
		err = <-join(lan, mesh, "b", "b", in.Code, zyre.Config{})
		if !errors.Is(err, roster.ErrNoInvitation) || !strings.Contains(err.Error(), "ask the owner to extend") {
			t.Errorf("Join gives %v", err)
		}
	})
}

// poseAsInviter starts a host that has the code, and announces the given headers.
func poseAsInviter(t *testing.T, lan *zyretest.LAN, name string, security *zyre.Security, headers map[string]string) {
	lan.Host(name, func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, zyre.Config{Security: security, Headers: headers, Discard: true})
		if err != nil {
			return err
		}
		defer node.Shutdown(ctx)
		mesh, err := service.Of(node)
		if err != nil {
			return err
		}
		_, err = mesh.Serve("invitation", func(context.Context, *service.Request) ([]byte, error) {
			t.Errorf("a device has called %s", name)
			return nil, nil
		})
		<-ctx.Done()
		return err
	})
}

func TestAFleetCodeDoesNotLetItsHolderPoseAsTheInviter(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "")
	other := meshtest.NewRoster(t, "")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		code, genuine := roster.InviterOf(t, mesh.Dir("owner"))
		_, forged := roster.InviterOf(t, other.Dir("owner"))
		secret := genuine.Security.Secret
		poseAsInviter(t, lan, "replay", &zyre.Security{Secret: secret}, genuine.Headers)
		poseAsInviter(t, lan, "other-owner", &zyre.Security{Secret: secret, Cert: forged.Security.Cert}, forged.Headers)
		if err := <-join(lan, mesh, "early", "a", code, zyre.Config{}); !errors.Is(err, roster.ErrNoInvitation) {
			t.Errorf("without the inviter, Join gives %v", err)
		}
		check.Equal(t, "an impostor has made the device save a key", !rosterfile.Dir(mesh.Dir("a")).PreparedKey().IsZero(), false)
		in := inviteFleet(lan, mesh, "owner", zyre.Config{}, roster.Fleet{Prefix: "s", Count: 1})
		check.NoError(t, errors.Join(<-join(lan, mesh, "a", "a", code, zyre.Config{}), <-in.done))
		if err := <-join(lan, other, "foreign", "owner", code, zyre.Config{}); !errors.Is(err, fs.ErrExist) {
			t.Errorf("in the directory of another mesh, Join gives %v", err)
		}
	})
}

func TestAFleetInvitationFromABackupSignsTheNewestRoster(t *testing.T) {
	long.Only(t)
	mesh := meshtest.NewRoster(t, "", "gw", "s-stolen")
	file := filepath.Join(mesh.Dir("owner"), "roster")
	backup, err := os.ReadFile(file)
	check.NoError(t, err)
	check.NoError(t, roster.Remove(mesh.Dir("owner"), "s-stolen"))
	mesh.Distribute()
	check.NoError(t, os.WriteFile(file, backup, 0o600))
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addDevice(lan, "gw", mesh.Config("gw"))
		in := inviteFleet(lan, mesh, "owner", zyre.Config{}, roster.Fleet{Prefix: "s", Count: 1})
		check.NoError(t, <-join(lan, mesh, "a", "a", in.Code, zyre.Config{}))
		for _, dir := range []string{"a", "gw"} {
			list, err := roster.Read(mesh.Dir(dir))
			check.NoError(t, err)
			if len(list.Members) != 3 || list.Members[2].Name == "s-stolen" {
				t.Errorf("%s has %v", dir, list.Members)
			}
		}
		check.NoError(t, <-in.done)
	})
}
