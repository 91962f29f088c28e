package roster_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestSyncErrors(t *testing.T) {
	mesh := meshtest.NewRoster(t, "", "gw")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		if _, err := roster.Sync(t.Context(), addDevice(lan, "plain", zyre.Config{BeaconPort: -1}).node); err == nil {
			t.Error("a node without a roster has synchronized one")
		}
		owner := addDevice(lan, "owner", mesh.Config("owner"))
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		time.Sleep(time.Second)
		lan.Partition(gw.Host)
		check.NoError(t, roster.SetRules(mesh.Dir("owner"), "gw call x"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		have, err := roster.Sync(ctx, owner.node)
		if !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "from gw:") || !slices.Equal(have, []string{"owner"}) {
			t.Errorf("with a silent member: %q, %v", have, err)
		}
		owner.Stop()
		if _, err := roster.Sync(t.Context(), owner.node); !errors.Is(err, zyre.ErrClosed) {
			t.Errorf("after Close: %v", err)
		}
	})
}

func TestDangerousChangesAreLogged(t *testing.T) {
	mesh := meshtest.NewRoster(t, "", "gw", "lost")
	backup := t.TempDir()
	check.NoError(t, os.CopyFS(backup, os.DirFS(mesh.Dir("owner"))))
	for _, secret := range []string{"key_secret", "signing.key", "owner"} {
		check.NoError(t, os.Chmod(filepath.Join(backup, secret), 0o600))
	}
	check.NoError(t, roster.Remove(mesh.Dir("owner"), "lost"))
	check.NoError(t, errors.Join(roster.SetRules(backup, "gw call a"), roster.SetRules(backup, "gw call b")))
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		lost := addDevice(lan, "lost", mesh.Config("lost"))
		for _, step := range []struct{ from, warning string }{{mesh.Dir("owner"), "was removed"}, {backup, "undoes earlier changes"}} {
			text, err := os.ReadFile(filepath.Join(step.from, "roster"))
			check.NoError(t, err)
			check.NoError(t, os.WriteFile(filepath.Join(mesh.Dir("lost"), "roster"), text, 0o600))
			time.Sleep(2 * time.Second)
			lost.wantLog(t, step.warning)
		}
	})
}

func TestStartKeepsTheApplicationsAuthorize(t *testing.T) {
	mesh := meshtest.NewRoster(t, "", "gw")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		lan.Host("owner", func(ctx context.Context, _ string) error {
			refuse := func(zyre.Candidate) error { return errors.New("not today") }
			node, err := roster.Start(ctx, mesh.Dir("owner"), zyre.Config{Discard: true, Security: &zyre.Security{Authorize: refuse}})
			if err != nil {
				return err
			}
			<-ctx.Done()
			_ = node.Close(ctx)
			return nil
		})
		time.Sleep(3 * time.Second)
		if peers := gw.node.Peers(); len(peers) != 0 {
			t.Errorf("a refused member has the peers %v", peers)
		}
	})
}

func TestInvitationErrors(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		malformed := zyre.Config{Peers: []string{"no endpoint"}}
		if err := <-invite(lan, mesh, "typo", malformed).done; err == nil {
			t.Error("Invite accepts a malformed endpoint")
		}
		if in := invite(lan, mesh, "wrong", zyre.Config{Listen: "no address"}); <-in.done == nil || in.Code != "" {
			t.Error("Invite accepts a malformed address to listen on")
		}
		in := invite(lan, mesh, "owner", zyre.Config{})
		if err := <-join(lan, mesh, "a", "s1", in.Code[1:], zyre.Config{}); !errors.Is(err, roster.ErrCode) {
			t.Errorf("a mistyped code: %v", err)
		}
		if err := <-join(lan, mesh, "b", "s1", in.Code, malformed); err == nil {
			t.Error("Join accepts a malformed endpoint")
		}
		// The name is taken while the invitation waits, so the owner cannot sign.
		check.NoError(t, roster.Add(mesh.Dir("owner"), mesh.Dir("other"), "s1"))
		start := time.Now()
		if err := <-join(lan, mesh, "c", "s1", in.Code, zyre.Config{}); err == nil {
			t.Error("the device has joined")
		}
		if err := <-in.done; err == nil || !strings.Contains(err.Error(), "s1") || time.Since(start) > time.Minute {
			t.Errorf("after %v, the invitation ends with %v", time.Since(start), err)
		}
	})
}

func TestALoneNodeWaitsTwoSecondsForANewerRoster(t *testing.T) {
	long.ParallelIfQuick(t)
	for want, mesh := range map[time.Duration]*meshtest.Roster{0: meshtest.NewRoster(t, ""), 2 * time.Second: meshtest.NewRoster(t, "", "gw")} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			start := time.Now()
			<-hooks.Guard(addDevice(lan, "owner", mesh.Config("owner")).node).Settled()
			if took := time.Since(start).Round(100 * time.Millisecond); took != want {
				t.Errorf("settled after %v, want %v", took, want)
			}
		})
	}
}

// A device that was killed before it confirmed its invitation does so by joining the mesh.
func TestEnteringTheMeshConfirmsAnInvitation(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "")
	obstacle := filepath.Join(mesh.Dir("s1"), "unconfirmed", "file") // makes Join fail before it confirms
	check.NoError(t, os.MkdirAll(obstacle, 0o700))
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		in := invite(lan, mesh, "owner", zyre.Config{})
		if <-join(lan, mesh, "first", "s1", in.Code, zyre.Config{}) == nil {
			t.Fatal("the first attempt has succeeded")
		}
		check.NoError(t, os.Remove(obstacle))
		r, err := rosterfile.Dir(mesh.Dir("owner")).Load()
		check.NoError(t, err)
		check.NoError(t, rosterfile.Dir(mesh.Dir("s1")).Enter(r))
		addDevice(lan, "s1", mesh.Config("s1"))
		check.NoError(t, <-in.done)
	})
}

func TestAnotherMemberDoesNotConfirmAnInvitation(t *testing.T) {
	long.Only(t)
	mesh := meshtest.NewRoster(t, "", "gw")
	obstacle := filepath.Join(mesh.Dir("s1"), "unconfirmed", "file") // makes Join fail before it confirms
	check.NoError(t, os.MkdirAll(obstacle, 0o700))
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		in := invite(lan, mesh, "owner", zyre.Config{})
		if <-join(lan, mesh, "first", "s1", in.Code, zyre.Config{}) == nil {
			t.Fatal("Join succeeded although it cannot save the roster")
		}
		addDevice(lan, "gw", mesh.Config("gw"))
		if err := <-in.done; !errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), "has not confirmed") {
			t.Errorf("got %v, want the invitation to expire unconfirmed", err)
		}
	})
}
