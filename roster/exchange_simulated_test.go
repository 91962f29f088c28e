package roster_test

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/roster/internal/exchange"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A device is a host with one node, and its log.
type device struct {
	*zyretest.Host
	node *zyre.Node

	mu  sync.Mutex
	log strings.Builder
}

func (d *device) Write(line []byte) (int, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.log.Write(line)
}

func (d *device) wantLog(t *testing.T, text string) {
	t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	if !strings.Contains(d.log.String(), text) {
		t.Errorf("%s has not logged %q:\n%s", d, text, &d.log)
	}
}

func (d *device) sees(other *device) bool {
	_, ok := d.node.Peer(other.node.ID())
	return ok
}

func addDevice(lan *zyretest.LAN, name string, cfg zyre.Config) *device {
	d := &device{}
	cfg.Logger = slog.New(slog.NewTextHandler(d, nil))
	cfg.Discard = true
	d.Host = lan.Host(name, func(ctx context.Context, _ string) (err error) {
		if d.node, err = zyre.Start(ctx, cfg); err != nil {
			return err
		}
		<-ctx.Done()
		_ = d.node.Close(ctx)
		return nil
	})
	return d
}

func serialOf(t *testing.T, dir string) uint64 {
	t.Helper()
	list, err := roster.Read(dir)
	check.NoError(t, err)
	return list.Serial
}

func TestAnOfflineDeviceUpdatesFromAnyMember(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw", "lamp", "lost")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		owner := addDevice(lan, "owner", mesh.Config("owner"))
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		lost := addDevice(lan, "lost", mesh.Unchecked("lost"))
		time.Sleep(time.Second)
		check.NoError(t, roster.Add(mesh.Dir("owner"), mesh.Dir("new"), "new"))
		check.NoError(t, roster.Remove(mesh.Dir("owner"), "lost"))
		time.Sleep(1100 * time.Millisecond)
		if gw.sees(lost) || owner.sees(lost) {
			t.Error("the removed member is still a peer")
		}
		owner.Stop()
		gw.Stop()
		lamp := addDevice(lan, "lamp", mesh.Config("lamp"))
		newcomer := addDevice(lan, "new", mesh.Unchecked("new")) // it does not present its roster
		time.Sleep(time.Minute)
		if !lamp.sees(lost) || lamp.sees(newcomer) {
			t.Fatal("the device that was off knows of the changes")
		}
		gw.Start()
		time.Sleep(100 * time.Millisecond)
		if lamp.sees(lost) {
			t.Error("the removed member is still a peer of the device that was off")
		}
		time.Sleep(3 * time.Second) // the longest pause between two dials
		if !lamp.sees(newcomer) {
			t.Error("the newcomer is still refused")
		}
	})
}

func TestANodeRepairsItsDirectory(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw")
	file := filepath.Join(mesh.Dir("gw"), "roster")
	older, err := os.ReadFile(file)
	check.NoError(t, err)
	foreign, err := os.ReadFile(filepath.Join(meshtest.NewRoster(t, "", "a", "b", "c").Dir("a"), "roster"))
	check.NoError(t, err)
	mesh.SetRules("gw call x")
	want := serialOf(t, mesh.Dir("gw"))
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		for _, text := range [][]byte{older, older[:100], foreign} {
			check.NoError(t, os.WriteFile(file, text, 0o600))
			time.Sleep(2 * time.Second)
			if got := serialOf(t, mesh.Dir("gw")); got != want {
				t.Errorf("the folder has roster %d, want %d", got, want)
			}
		}
		gw.wantLog(t, "cannot be used")
	})
}

func TestARosterThatCannotBeSavedIsUsed(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw", "lost")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		owner := addDevice(lan, "owner", mesh.Config("owner"))
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		wantHolders := func(want string) {
			t.Helper()
			if have, err := roster.Sync(t.Context(), owner.node); err != nil || strings.Join(have, " ") != want {
				t.Errorf("the members %q have saved the roster, %v", have, err)
			}
		}
		lost := addDevice(lan, "lost", mesh.Config("lost"))
		lock, err := disk.LockBeside(filepath.Join(mesh.Dir("gw"), "roster"))
		check.NoError(t, err)
		check.NoError(t, roster.Remove(mesh.Dir("owner"), "lost"))
		time.Sleep(3 * time.Second)
		if gw.sees(lost) {
			t.Error("the removed member is still a peer")
		}
		gw.wantLog(t, "cannot be saved")
		wantHolders("owner")
		check.NoError(t, lock.Close())
		time.Sleep(2 * time.Second)
		if serialOf(t, mesh.Dir("gw")) != serialOf(t, mesh.Dir("owner")) {
			t.Error("the roster was not saved later")
		}
		wantHolders("gw owner")
	})
}

func TestTwoRostersWithOneNumber(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw")
	backup := t.TempDir()
	check.NoError(t, os.CopyFS(backup, os.DirFS(mesh.Dir("owner"))))
	for _, secret := range []string{"key_secret", "signing.key", "owner"} {
		check.NoError(t, os.Chmod(filepath.Join(backup, secret), 0o600))
	}
	mesh.SetRules("gw call a")
	check.NoError(t, roster.SetRules(backup, "gw call b"))
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		security, err := roster.Security(backup)
		check.NoError(t, err)
		owner := addDevice(lan, "owner", zyre.Config{Security: security})
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		time.Sleep(time.Second)
		a, _ := roster.Read(backup)
		b, _ := roster.Read(mesh.Dir("gw"))
		if a.Rules != b.Rules {
			t.Errorf("the rules are %q and %q", a.Rules, b.Rules)
		}
		owner.wantLog(t, "same serial number")
		gw.wantLog(t, "same serial number")
	})
}

func TestAMemberCannotForgeARoster(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "gw call x", "gw", "s1")
	genuine, err := rosterfile.Dir(mesh.Dir("s1")).Load()
	check.NoError(t, err)
	foreign, err := rosterfile.Dir(meshtest.NewRoster(t, "", "a", "b", "c", "d").Dir("a")).Load()
	check.NoError(t, err)
	edited := strings.NewReplacer("gw call x", "s1 * *", "serial ", "serial 9").Replace(string(genuine.Text))
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		gw := addDevice(lan, "gw", mesh.Config("gw"))
		s1 := addDevice(lan, "s1", mesh.Config("s1"))
		time.Sleep(time.Second)
		for i, text := range [][]byte{[]byte(edited), foreign.Text, make([]byte, rosterfile.MaxSize+1)} {
			claim := exchange.Version{Serial: 100 + uint64(i)}
			check.NoError(t, s1.node.Whisper(t.Context(), gw.node.ID(), []byte(exchange.Have), claim.Frame()))
			check.NoError(t, s1.node.Whisper(t.Context(), gw.node.ID(), []byte(exchange.Text), text))
			time.Sleep(time.Second)
		}
		gw.wantLog(t, "invalid roster")
		if got := serialOf(t, mesh.Dir("gw")); got != genuine.Serial {
			t.Errorf("the folder has roster %d", got)
		}
	})
}

func TestAConnectedMemberCannotBeReplaced(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "")
	owner, device := rosterfile.Dir(mesh.Dir("owner")), rosterfile.Dir(mesh.Dir("s1"))
	cert, err := device.Prepare()
	check.NoError(t, err)
	r, err := owner.Admit(cert.PublicKey(), "s1", nil)
	check.NoError(t, err)
	check.NoError(t, device.Enter(r))
	if replaces, err := owner.CheckInvitation("s1", nil); !replaces || err != nil {
		t.Errorf("before the meeting: %v, %v", replaces, err)
	}
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addDevice(lan, "owner", mesh.Config("owner"))
		addDevice(lan, "s1", mesh.Config("s1"))
		time.Sleep(time.Second)
	})
	if _, err := owner.CheckInvitation("s1", nil); err == nil {
		t.Error("after the meeting, the name can be invited")
	}
}

func TestANodeLosesANameAssignedToAnotherMember(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "s1")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		owner := addDevice(lan, "owner", mesh.Config("owner"))
		cfg := mesh.Unchecked("s1")
		cfg.Name = "gw"
		s1 := addDevice(lan, "s1", cfg)
		time.Sleep(time.Second)
		if len(owner.node.PeersByName("gw")) != 1 {
			t.Fatal("a free name is not shown")
		}
		check.NoError(t, roster.Add(mesh.Dir("owner"), mesh.Dir("gw"), "gw"))
		time.Sleep(5 * time.Second)
		if p, _ := owner.node.Peer(s1.node.ID()); p.Name != "s1" {
			t.Errorf("the peer is shown as %q", p.Name)
		}
	})
}
