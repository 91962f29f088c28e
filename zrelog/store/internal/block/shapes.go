package block

import (
	"encoding/binary"

	"github.com/zyremesh/go-zyre/zrelog"
)

// A Shape has the fields of a record that a filter can test, except for its time and its content.
type Shape struct {
	Source, Node, Peer, Group int64 // row IDs; zero for no peer or no group
	Level                     zrelog.Level
	Event                     zrelog.Event
}

// shapesOf returns the distinct shapes of records, each as six varints. Unlike a Bloom filter, the list is exact even
// for a name that thousands of nodes have had.
func shapesOf(records []*Record) (list []byte) {
	isListed := map[Shape]bool{}
	for i, r := range records {
		if i > 0 && r.Shape == records[i-1].Shape || isListed[r.Shape] {
			continue
		}
		isListed[r.Shape] = true
		for _, n := range [...]int64{r.Source, r.Node, r.Peer, r.Group, int64(r.Level), int64(r.Event)} {
			list = binary.AppendUvarint(list, uint64(n))
		}
	}
	return withChecksum(list)
}

// MayHaveShape reports whether a block with that summary of its shapes may have a record whose shape is wanted.
func MayHaveShape(shapes []byte, isWanted func(*Shape) bool) bool {
	list, isIntact := withoutChecksum(shapes)
	var s Shape
	for isIntact && len(list) > 0 {
		var fields [6]int64
		for i := range fields {
			n, size := binary.Uvarint(list)
			if size <= 0 {
				return true
			}
			fields[i] = int64(n)
			list = list[size:]
		}
		s = Shape{fields[0], fields[1], fields[2], fields[3], zrelog.Level(fields[4]), zrelog.Event(fields[5])}
		if isWanted(&s) {
			return true
		}
	}
	return !isIntact
}
