package rosterfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// addressVersion follows formats.AddressesMagic in the first line.
	addressVersion = 1

	// maxAddresses limits the entries in the file, and therefore the dials of a starting node.
	maxAddresses = 64
	// maxAddressesPerMember allows for a member that is reached on several networks or ports.
	maxAddressesPerMember = 4
	// maxAddressFile limits the size of the file in bytes.
	maxAddressFile = 64 << 10
)

var errDamagedAddresses = errors.New("the file is damaged, and will be rewritten")

// Addresses implements access.AddressBook. The oldest address comes first.
func (d Dir) Addresses() ([]access.Address, error) {
	path := d.path(formats.RosterAddresses)
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file: delete it", path)
	}
	data, err := textfile.Bytes(path, maxAddressFile, textfile.Anyone)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, nil
	case errors.Is(err, textfile.ErrSize):
		return nil, fmt.Errorf("%s: %w", path, errDamagedAddresses)
	case err != nil:
		return nil, err
	}
	list, err := parseAddresses(string(data))
	return list, disk.InFile(path, err)
}

// Remember implements access.AddressBook.
func (d Dir) Remember(reached []access.Address, policy *access.Policy) error {
	// Most calls change nothing. They need no lock, so they also succeed in a read-only directory.
	if _, changed, err := d.mergeAddresses(reached, policy); err != nil || !changed {
		return err
	}
	return d.locked(nodeLockTimeout, func() error {
		merged, changed, err := d.mergeAddresses(reached, policy)
		if err != nil || !changed {
			return err
		}
		return disk.SaveBytes(d.path(formats.RosterAddresses), 0o600, formatAddresses(merged))
	})
}

// mergeAddresses returns the new content of the file, and whether it needs to be written.
func (d Dir) mergeAddresses(reached []access.Address, policy *access.Policy) (merged []access.Address, changed bool, err error) {
	stored, err := d.Addresses()
	damaged := errors.Is(err, errDamagedAddresses)
	switch {
	case !d.IsMember(), errors.Is(err, disk.ErrNewer):
		return nil, false, nil
	case err != nil && !damaged:
		return nil, false, err
	}
	isRemoved := func(a access.Address) bool {
		_, listed := policy.Member(a.Key)
		return !listed
	}
	merged = slices.DeleteFunc(slices.Clone(stored), isRemoved)
	for _, a := range reached {
		if !isRemoved(a) {
			merged = addAddress(merged, a, reached)
		}
	}
	return merged, damaged || !slices.Equal(merged, stored), nil
}

// addAddress appends a to list. At a limit, it evicts the oldest address that is not in use. If
// all are in use, it leaves the list unchanged, so that a large mesh does not cause endless writes.
func addAddress(list []access.Address, a access.Address, inUse []access.Address) []access.Address {
	if slices.Contains(list, a) {
		return list
	}
	isIdle := func(old access.Address) bool { return !slices.Contains(inUse, old) }
	list = slices.DeleteFunc(list, func(old access.Address) bool {
		return old.Endpoint == a.Endpoint && old.Key != a.Key && isIdle(old) // it belongs to another member now
	})
	ofMember := 0
	for _, old := range list {
		if old.Key == a.Key {
			ofMember++
		}
	}
	memberIsFull := ofMember >= maxAddressesPerMember
	if !memberIsFull && len(list) < maxAddresses {
		return append(list, a)
	}
	oldest := slices.IndexFunc(list, func(old access.Address) bool {
		mayReplace := !memberIsFull || old.Key == a.Key
		return isIdle(old) && mayReplace
	})
	if oldest < 0 {
		return list
	}
	return append(slices.Delete(list, oldest, oldest+1), a)
}

func formatAddresses(list []access.Address) []byte {
	text := fmt.Appendf(nil, "%s%d\n", formats.AddressesMagic, addressVersion)
	for _, a := range list {
		text = fmt.Appendf(text, "%s %d %s\n", a.Key, a.BeaconPort, a.Endpoint)
	}
	return text
}

// parseAddresses returns the intact entries of a file, even with an error.
func parseAddresses(text string) (list []access.Address, err error) {
	header, body, complete := strings.Cut(text, "\n")
	number, hasMagic := strings.CutPrefix(strings.TrimSpace(header), formats.AddressesMagic)
	version, _ := strconv.Atoi(number) // 0 if it is not a number
	switch {
	case hasMagic && version > addressVersion:
		return nil, fmt.Errorf("the file was %w, and is ignored: use a newer go-zyre, or delete it", disk.ErrNewer)
	case !hasMagic || !complete || version != addressVersion:
		return nil, errDamagedAddresses
	}
	for line := range strings.Lines(body) {
		a, ok := parseAddress(line)
		if !ok || len(list) == maxAddresses || slices.Contains(list, a) {
			err = errDamagedAddresses
			continue
		}
		list = append(list, a)
	}
	return list, err
}

// parseAddress parses one line. It requires the line feed, because a truncated port is still a number.
func parseAddress(line string) (access.Address, bool) {
	fields := strings.Fields(line)
	if len(fields) != 3 || !strings.HasSuffix(line, "\n") {
		return access.Address{}, false
	}
	key, keyErr := curve.ParseKey(fields[0])
	port, portErr := strconv.ParseUint(fields[1], 10, 16)
	endpoint, endpointErr := zre.ParseEndpoint(fields[2])
	_, isLiteral := endpoint.Addr()
	ok := errors.Join(keyErr, portErr, endpointErr) == nil && isLiteral && endpoint.Port != 0
	return access.Address{Key: key, BeaconPort: uint16(port), Endpoint: endpoint}, ok
}
