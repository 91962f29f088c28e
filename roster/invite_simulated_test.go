package roster_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// An invitation is a host that invites the sensor s1.
type invitation struct {
	*zyretest.Host
	roster.Invitation
	members []string // valid after a value from done
	done    chan error
}

func invite(lan *zyretest.LAN, mesh *meshtest.Roster, host string, cfg zyre.Config) *invitation {
	in := &invitation{done: make(chan error, 1)}
	shown := make(chan roster.Invitation, 1)
	in.Host = lan.Host(host, func(ctx context.Context, _ string) (err error) {
		in.members, err = roster.Invite(ctx, mesh.Dir("owner"), cfg, "s1", []string{"sensor"}, func(i roster.Invitation) { shown <- i })
		close(shown)
		in.done <- err
		return nil
	})
	in.Invitation = <-shown
	return in
}

// join adds a host that joins with a directory of mesh.
func join(lan *zyretest.LAN, mesh *meshtest.Roster, host, dir, code string, cfg zyre.Config) <-chan error {
	done := make(chan error, 1)
	lan.Host(host, func(ctx context.Context, _ string) error {
		_, err := roster.Join(ctx, mesh.Dir(dir), code, cfg)
		done <- err
		return nil
	})
	return done
}

func TestOneCodeAdmitsOneDevice(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "", "gw")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		addDevice(lan, "gw", mesh.Config("gw"))
		in := invite(lan, mesh, "owner", zyre.Config{})
		a := join(lan, mesh, "a", "a", in.Code, zyre.Config{})
		b := join(lan, mesh, "b", "b", in.Code, zyre.Config{})
		errs := []error{<-a, <-b}
		check.NoError(t, <-in.done)
		winner := slices.Index(errs, nil)
		if winner < 0 || !errors.Is(errs[1-winner], roster.ErrNoInvitation) {
			t.Fatalf("the devices get %v", errs)
		}
		dir := []string{"a", "b"}[winner]
		list, err := roster.Read(mesh.Dir(dir))
		check.NoError(t, err)
		if list.Self != "s1" || len(list.Members) != 3 || !slices.Equal(in.members, []string{"gw", "owner", "s1"}) {
			t.Errorf("the device has %+v, and the members %q have it", list, in.members)
		}
		if err := <-join(lan, mesh, "late", "late", in.Code, zyre.Config{}); !errors.Is(err, roster.ErrNoInvitation) {
			t.Errorf("a used code gives %v", err)
		}
		if err := <-join(lan, mesh, "again", dir, in.Code, zyre.Config{}); !errors.Is(err, fs.ErrExist) {
			t.Errorf("a second join gives %v", err)
		}
		if err := <-invite(lan, mesh, "owner2", zyre.Config{}).done; err == nil {
			t.Error("the name of a member was invited")
		}
	})
}

func TestACodeExpiresAfterTenMinutes(t *testing.T) {
	long.ParallelIfQuick(t)
	mesh := meshtest.NewRoster(t, "")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		began := time.Now()
		err := <-invite(lan, mesh, "owner", zyre.Config{}).done
		if !errors.Is(err, context.DeadlineExceeded) || time.Since(began).Round(time.Minute) != 10*time.Minute {
			t.Errorf("after %v: %v", time.Since(began), err)
		}
	})
}

func TestJoinWithoutBeaconsOnASlowLink(t *testing.T) {
	long.Only(t)
	mesh := meshtest.NewRoster(t, "")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		in := invite(lan, mesh, "owner", zyre.Config{BeaconPort: -1, Listen: "5000"})
		done := make(chan error, 1)
		far := lan.Host("far", func(ctx context.Context, _ string) error {
			time.Sleep(time.Second)
			_, err := roster.Join(ctx, mesh.Dir("s1"), in.Code, zyre.Config{BeaconPort: -1, Peers: in.Peers[:1]})
			done <- err
			return nil
		})
		slow := zyretest.Link{Delay: 500 * time.Millisecond, Rate: 8000}
		lan.SetLink(far, in.Host, slow)
		lan.SetLink(in.Host, far, slow)
		check.NoError(t, errors.Join(<-done, <-in.done))
	})
}

func TestADeviceThatCannotSaveJoinsLater(t *testing.T) {
	long.Only(t)
	for _, sameCode := range []bool{true, false} {
		mesh := meshtest.NewRoster(t, "")
		obstacle := filepath.Join(mesh.Dir("s1"), "unconfirmed", "file") // keeps Join from clearing the directory
		check.NoError(t, os.MkdirAll(obstacle, 0o700))
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			in := invite(lan, mesh, "owner", zyre.Config{})
			if err := <-join(lan, mesh, "first", "s1", in.Code, zyre.Config{}); err == nil || !strings.Contains(err.Error(), "cannot be saved") {
				t.Fatalf("the first attempt gives %v", err)
			}
			check.NoError(t, os.Remove(obstacle))
			if !sameCode {
				in.Stop()
				if err := <-in.done; err == nil || !strings.Contains(err.Error(), "has not confirmed") {
					t.Errorf("the stopped invitation gives %v", err)
				}
				in = invite(lan, mesh, "owner2", zyre.Config{})
			}
			if in.Replaces == sameCode {
				t.Errorf("Replaces is %v", in.Replaces)
			}
			check.NoError(t, errors.Join(<-join(lan, mesh, "second", "s1", in.Code, zyre.Config{}), <-in.done))
			if list, err := roster.Read(mesh.Dir("s1")); err != nil || len(list.Members) != 2 {
				t.Errorf("the device has %+v, %v", list, err)
			}
		})
	}
}

func TestTheOwnerDialsTheDevice(t *testing.T) {
	long.Only(t)
	for _, listed := range []bool{false, true} {
		mesh := meshtest.NewRoster(t, "")
		cert, err := rosterfile.Dir(mesh.Dir("s1")).Prepare()
		check.NoError(t, err)
		if listed { // as after a join that has failed halfway
			_, err = rosterfile.Dir(mesh.Dir("owner")).Admit(cert.PublicKey(), "s1", nil)
			check.NoError(t, err)
		}
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			in := invite(lan, mesh, "owner", zyre.Config{BeaconPort: -1, Peers: []string{"tcp://device:5000|" + cert.String()}})
			time.Sleep(time.Minute)
			done := join(lan, mesh, "device", "s1", in.Code, zyre.Config{BeaconPort: -1, Listen: "5000"})
			check.NoError(t, errors.Join(<-done, <-in.done))
		})
	}
}
