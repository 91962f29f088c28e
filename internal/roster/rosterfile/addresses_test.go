package rosterfile

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
)

func memberKey(member int) curve.Key { return curve.Key{1, byte(member)} }

func address(member int, port uint16) access.Address {
	return access.Address{Key: memberKey(member), BeaconPort: 5670, Endpoint: zre.Endpoint{Host: "10.0.0.5", Port: port}}
}

// listing returns a policy with the members from 0 to count-1.
func listing(count int) *access.Policy {
	var list []curve.Listed
	for member := range count {
		list = append(list, curve.Listed{Key: memberKey(member)})
	}
	return access.OfKeyring(list)
}

func wantAddresses(t *testing.T, d Dir, want ...access.Address) {
	t.Helper()
	if got, err := d.Addresses(); err != nil || !slices.Equal(got, want) {
		t.Fatalf("got %v, %v; want %v", got, err, want)
	}
}

func TestAddressesOfVersion1Open(t *testing.T) {
	d := initialized(t)
	sample, err := os.ReadFile("testdata/addresses-v1")
	check.NoError(t, err)
	check.NoError(t, os.WriteFile(d.path(formats.RosterAddresses), sample, 0o600))
	key, err := curve.ParseKey("k6xdMWjr]kas4!Zr<D:KdmEkFP54q:Z0LQeD2lCP")
	check.NoError(t, err)
	want := []access.Address{
		{Key: key, BeaconPort: 5670, Endpoint: zre.Endpoint{Host: "10.0.0.5", Port: 41000}},
		{Key: key, BeaconPort: 5671, Endpoint: zre.Endpoint{Host: "fd00::5", Port: 41001}},
	}
	wantAddresses(t, d, want...)
	if written := formatAddresses(want); !bytes.Equal(written, sample) {
		t.Errorf("version 1 is now written as:\n%s", written)
	}
}

func TestAddressesAreWrittenOnlyOnChange(t *testing.T) {
	d := initialized(t)
	both := []access.Address{address(0, 1), address(1, 2)}
	check.NoError(t, d.Remember(both, listing(2)))
	lock, err := disk.LockBeside(d.path(formats.Roster)) // makes every write fail
	check.NoError(t, err)
	check.NoError(t, d.Remember(both[1:], listing(2)))
	check.NoError(t, d.Remember(nil, listing(2)))
	check.NoError(t, lock.Close())
	wantAddresses(t, d, both...)

	check.NoError(t, d.Remember(both, listing(1)))
	wantAddresses(t, d, both[0])
	check.NoError(t, d.Remember([]access.Address{address(1, 1)}, listing(2)))
	wantAddresses(t, d, address(1, 1))
}

func TestAddressesAreLimited(t *testing.T) {
	d := initialized(t)
	policy := listing(100)
	first := []access.Address{address(0, 1), address(1, 2), address(1, 3), address(1, 4), address(1, 5)}
	check.NoError(t, d.Remember(first, policy))
	check.NoError(t, d.Remember([]access.Address{address(1, 2), address(1, 6)}, policy))
	wantAddresses(t, d, address(0, 1), address(1, 2), address(1, 4), address(1, 5), address(1, 6))

	var crowd []access.Address
	for member := range 100 {
		crowd = append(crowd, address(member, uint16(1000+member)))
	}
	for range 2 {
		check.NoError(t, d.Remember(crowd, policy))
		wantAddresses(t, d, crowd[:maxAddresses]...)
	}
}

func TestConcurrentWritersKeepAllAddresses(t *testing.T) {
	d := initialized(t)
	const writers = 4
	var all sync.WaitGroup
	for member := range writers {
		all.Go(func() {
			err := disk.ErrInUse
			for errors.Is(err, disk.ErrInUse) { // a slow disk can exceed the timeout of a node
				err = d.Remember([]access.Address{address(member, uint16(1+member))}, listing(writers))
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if got, err := d.Addresses(); err != nil || len(got) != writers {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestDamagedAddressesAreRewritten(t *testing.T) {
	intact := string(formatAddresses([]access.Address{address(0, 41000), address(1, 41001)}))
	for name, c := range map[string]struct {
		text string
		left []access.Address
	}{
		"empty":          {"", nil},
		"zeros":          {strings.Repeat("\x00", len(intact)), nil},
		"truncated port": {intact[:len(intact)-2], []access.Address{address(0, 41000)}},
		"bad line":       {strings.Replace(intact, "41000", "\x00", 1), []access.Address{address(1, 41001)}},
		"too large":      {intact + strings.Repeat("\n", maxAddressFile), nil},
	} {
		t.Run(name, func(t *testing.T) {
			d := initialized(t)
			check.NoError(t, os.WriteFile(d.path(formats.RosterAddresses), []byte(c.text), 0o600))
			if got, err := d.Addresses(); !errors.Is(err, errDamagedAddresses) || !slices.Equal(got, c.left) {
				t.Errorf("got %v, %v", got, err)
			}
			check.NoError(t, d.Remember(nil, listing(2)))
			wantAddresses(t, d, c.left...)
		})
	}
}

func TestAddressesOfALaterVersionArePreserved(t *testing.T) {
	d := initialized(t)
	const later = "zyre-addresses 2\nunknown\n"
	check.NoError(t, os.WriteFile(d.path(formats.RosterAddresses), []byte(later), 0o600))
	check.NoError(t, d.Remember([]access.Address{address(0, 1)}, listing(1)))
	if got, err := d.Addresses(); !errors.Is(err, disk.ErrNewer) || got != nil {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestLeaveRemovesAddresses(t *testing.T) {
	d := initialized(t)
	check.NoError(t, d.Remember([]access.Address{address(0, 1)}, listing(2)))
	check.NoError(t, d.Leave())
	check.NoError(t, d.Remember([]access.Address{address(1, 2)}, listing(2))) // by a node that still runs
	if _, err := os.Stat(string(d)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the directory is left: %v", err)
	}
	if !textfile.IsLeftover(formats.RosterAddresses) {
		t.Error("a directory with this file would not count as vacant")
	}
}

func TestADirectoryInPlaceOfTheAddressesIsReported(t *testing.T) {
	d := initialized(t)
	check.NoError(t, os.Mkdir(d.path(formats.RosterAddresses), 0o700))
	if _, err := d.Addresses(); err == nil || err.Error() != d.path(formats.RosterAddresses)+" is not a regular file: delete it" {
		t.Errorf("got %v", err)
	}
}
