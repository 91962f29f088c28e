package tree

import (
	"context"
	"encoding/binary"
	"errors"
	"maps"
	"os"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
)

const (
	// ClockTick is how far the clock that stamps written files may lag behind the system's clock.
	ClockTick = 20 * time.Millisecond
	// rankStep separates the modification times of consecutive ranks. NTFS stores multiples of 100 ns.
	rankStep = time.Microsecond
)

var errMalformedOrder = errors.New("malformed order of files")

// encodeOrder returns the rank of each file as a varint. The oldest file has rank 0, and files with the
// same modification time have the same rank. The times themselves are not sent, because the clocks of
// two hosts may differ.
func (m *Manifest) encodeOrder() (order []byte) {
	var times []int64
	for i := range m.entries {
		if e := &m.entries[i]; e.isFile() {
			times = append(times, e.modified)
		}
	}
	distinct := slices.Compact(slices.Sorted(slices.Values(times)))
	for _, t := range times {
		rank, _ := slices.BinarySearch(distinct, t)
		order = binary.AppendUvarint(order, uint64(rank))
	}
	return order
}

// decodeOrder returns the paths of the files by rank.
func (m *Manifest) decodeOrder(order []byte) (map[uint64][]string, error) {
	paths := map[uint64][]string{}
	for i := range m.entries {
		if !m.entries[i].isFile() {
			continue
		}
		rank, size := binary.Uvarint(order)
		if size <= 0 {
			return nil, errMalformedOrder
		}
		order = order[size:]
		paths[rank] = append(paths[rank], m.entries[i].path)
	}
	if len(order) > 0 {
		return nil, errMalformedOrder
	}
	return paths, nil
}

// ApplyOrder gives the files in root the same order of modification as in the snapshot, so that make
// rebuilds exactly what it would rebuild at the sender. Files that are already in order keep their
// times, and the others get the current time. No file is backdated, so a changed file is newer than
// anything that was built from its previous version.
func (m *Manifest) ApplyOrder(ctx context.Context, root *os.Root, order []byte) error {
	paths, err := m.decodeOrder(order)
	if err != nil {
		return err
	}
	now := time.Now().Round(0)
	var previous time.Time // of the previous rank
	for _, rank := range slices.Sorted(maps.Keys(paths)) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		current, isShared := sharedTime(root, paths[rank])
		if isShared && follows(current, previous) && !current.After(now) {
			previous = current
			continue
		}
		if previous.Before(now) {
			previous = now
		}
		previous = previous.Add(rankStep)
		for _, name := range paths[rank] {
			if err := root.Chtimes(name, time.Time{}, previous); err != nil {
				return err
			}
		}
	}
	if previous.Before(now.Add(-ClockTick)) {
		return nil
	}
	// Whatever a job writes must be newer than all these files.
	return clock.Sleep(ctx, max(previous.Sub(now), 0)+ClockTick)
}

// sharedTime returns the modification time of files, if they all have the same.
func sharedTime(root *os.Root, paths []string) (shared time.Time, ok bool) {
	for i, name := range paths {
		info, err := root.Lstat(name)
		if err != nil {
			return shared, false
		}
		if i > 0 && !info.ModTime().Equal(shared) {
			return shared, false
		}
		shared = info.ModTime()
	}
	return shared, true
}

// follows reports whether t is in order after previous. A file system that stores whole seconds cannot
// separate them, and trying again in each run would only invalidate build caches.
func follows(t, previous time.Time) bool {
	isCoarse := t.Nanosecond() == 0
	isCoarseTie := isCoarse && t.Equal(previous)
	return t.After(previous) || isCoarseTie
}
