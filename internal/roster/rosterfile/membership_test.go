package rosterfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// joined returns the directory of a new member of the owner's mesh.
func joined(t *testing.T, owner Dir, name string) Dir {
	t.Helper()
	d := Dir(filepath.Join(t.TempDir(), "roster"))
	cert, err := d.Prepare()
	check.NoError(t, err)
	r, err := owner.Admit(cert.PublicKey(), name, nil)
	check.NoError(t, err)
	check.NoError(t, d.Enter(r))
	return d
}

func copyFile(t *testing.T, from, to string) {
	t.Helper()
	data, err := os.ReadFile(from)
	check.NoError(t, err)
	check.NoError(t, os.WriteFile(to, data, 0o600))
}

func noChange(*Content) error { return nil }

func TestJoiningAndLeaving(t *testing.T) {
	owner := initialized(t)
	d := Dir(filepath.Join(t.TempDir(), "roster"))
	if !d.PreparedKey().IsZero() {
		t.Error("a missing folder has a key")
	}
	cert, err := d.Prepare()
	check.NoError(t, err)
	again, err := d.Prepare()
	check.NoError(t, err)
	if key := cert.PublicKey(); again.PublicKey() != key || d.PreparedKey() != key || d.IsMember() {
		t.Error("a second attempt does not continue the first")
	}

	// The leftovers of an attempt to create a mesh must not make a member an owner.
	copyFile(t, owner.path(formats.RosterSigningKey), d.path(formats.RosterSigningKey))
	r, err := owner.Admit(cert.PublicKey(), "lamp", nil)
	check.NoError(t, err)
	check.NoError(t, d.Enter(r))
	got, _, err := d.Open()
	check.NoError(t, err)
	if info, err := d.Stat(); err != nil || info.Size() != int64(len(r.Text)) || got.Hash != r.Hash || d.IsOwner() || !d.has(formats.RosterOwner) {
		t.Errorf("the member has roster %d; owner: %v; %v", got.Serial, d.IsOwner(), err)
	}
	if err := d.Enter(r); !errors.Is(err, fs.ErrExist) {
		t.Errorf("entering twice: %v", err)
	}

	check.NoError(t, d.Leave())
	if _, err := os.Stat(string(d)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the folder remains: %v", err)
	}
	if err := d.Leave(); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("leaving twice: %v", err)
	}
}

func TestADirectoryNeedsAPath(t *testing.T) {
	_, err := Dir("").Load()
	for _, err := range []error{err, Dir("").CheckVacant(), Dir("").Leave()} {
		if err != errNoName {
			t.Errorf("got %v", err)
		}
	}
}

func TestInitChecksTheNameBeforeItWrites(t *testing.T) {
	d := Dir(filepath.Join(t.TempDir(), "roster"))
	err := d.Init("two words")
	if _, statErr := os.Stat(string(d)); err == nil || statErr == nil {
		t.Errorf("got %v, and the folder: %v", err, statErr)
	}
}

func TestOnlyTheOwnersSigningKeyChangesTheRoster(t *testing.T) {
	owner := initialized(t)
	_, err := joined(t, owner, "lamp").Change(noChange)
	wantError(t, err, "only the owner")
	copyFile(t, initialized(t).path(formats.RosterSigningKey), owner.path(formats.RosterSigningKey))
	_, err = owner.Change(noChange)
	wantError(t, err, "is not the key of this roster's owner")
	check.NoError(t, os.WriteFile(owner.path(formats.RosterSigningKey), []byte("00ff\n"), 0o600))
	_, err = owner.Change(noChange)
	wantError(t, err, "expected 64 hex digits")
	check.NoError(t, os.Remove(owner.path(formats.RosterSigningKey)))
	_, err = owner.Change(noChange)
	wantError(t, err, "is missing, and is needed to sign the roster")
}

func TestOpenNeedsAListedKey(t *testing.T) {
	owner := initialized(t)
	lamp := joined(t, owner, "lamp")
	r, err := owner.Change(func(c *Content) error { return c.Remove("lamp") })
	check.NoError(t, err)
	check.NoError(t, lamp.Save(r))
	_, _, err = lamp.Open()
	wantError(t, err, "does not list this device")

	copyFile(t, owner.path(formats.RosterCert), owner.path(formats.RosterSecret))
	_, _, err = owner.Open()
	wantError(t, err, "has no secret key")
	check.NoError(t, os.Remove(owner.path(formats.RosterSecret)))
	if _, _, err = owner.Open(); err == nil || errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a lost key looks like a folder without a roster: %v", err)
	}
}

func TestTheOwnerFileMayBeMissingButNotDamaged(t *testing.T) {
	d := initialized(t)
	check.NoError(t, os.WriteFile(d.path(formats.RosterOwner), []byte("00ff\n"), 0o600))
	_, err := d.Load()
	wantError(t, err, "expected 64 hex digits")
	check.NoError(t, os.Remove(d.path(formats.RosterOwner)))
	_, err = d.Load()
	check.NoError(t, err)
}

func TestUnconfirmedKeysAreTrackedSeparately(t *testing.T) {
	owner := initialized(t)
	lamp := joined(t, owner, "lamp").PreparedKey()
	door := joined(t, owner, "door").PreparedKey()
	check.NoError(t, owner.Confirm(curve.Key{1}))
	check.NoError(t, owner.Confirm(lamp))
	if keys, err := owner.unconfirmed(); err != nil || len(keys) != 1 || keys[0] != door {
		t.Errorf("got %v, %v", keys, err)
	}
	check.NoError(t, os.WriteFile(owner.path(formats.RosterUnconfirmed), []byte("damaged\n"), 0o600))
	wantError(t, owner.Confirm(door), "delete that file")
	_, err := owner.Admit(curve.Key{1}, "bell", nil)
	wantError(t, err, "delete that file")
}

func TestWritersWaitForTheLock(t *testing.T) {
	d := initialized(t)
	r, err := d.Try(noChange)
	check.NoError(t, err)
	lock, err := disk.LockBeside(d.path(formats.Roster))
	check.NoError(t, err)
	defer lock.Close()
	synctest.Test(t, func(t *testing.T) {
		for want, write := range map[time.Duration]func() error{
			500 * time.Millisecond: func() error { return d.Save(r) },
			30 * time.Second:       d.Leave,
		} {
			start := time.Now()
			if err := write(); !errors.Is(err, disk.ErrInUse) || time.Since(start) != want {
				t.Errorf("got %v after %v, want a timeout after %v", err, time.Since(start), want)
			}
		}
	})
}
