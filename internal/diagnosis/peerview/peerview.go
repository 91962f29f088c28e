// Package peerview implements the format in which a node reports its list of peers, called a view,
// to zyre doctor.
//
// The doctor requests views with a header in its HELLO, so no other node ever receives one. A view
// is a whisper of one frame: [Format], then for each peer its ID, a byte that is 1 if it is ready,
// its name and its endpoint. Each string has a one-byte length prefix.
//
// A view omits leaves other than the doctor: there may be thousands, and each sends its own view.
package peerview

import (
	"bytes"
	"math"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// Header is the header of a node that asks for views. Its value is Format.
	Header = "X-DOCTOR"
	// Format begins every view.
	Format = "zyre-peers/1"
	// MaxPeers is the maximum number of peers in a view. A node with more sends no view, because their total size
	// grows quadratically with the mesh.
	MaxPeers = 256
	// MaxDoctors limits how many peers concurrently receive a node's view.
	MaxDoctors = 4
)

// A Peer is one entry of a view.
type Peer struct {
	ID       zre.ID
	Ready    bool // false if the peer is evasive or silent
	Name     string
	Endpoint string
}

// Encode returns the view of a node with these peers. It truncates strings to 255 bytes.
func Encode(peers []Peer) []byte {
	b := []byte(Format)
	for _, p := range peers {
		var ready byte
		if p.Ready {
			ready = 1
		}
		b = append(b, p.ID[:]...)
		b = append(b, ready)
		b = appendText(b, p.Name)
		b = appendText(b, p.Endpoint)
	}
	return b
}

func appendText(b []byte, text string) []byte {
	size := min(len(text), math.MaxUint8)
	b = append(b, byte(size))
	return append(b, text[:size]...)
}

// Decode returns the peers of a view. It reports false if b is not a valid view.
func Decode(b []byte) (peers []Peer, ok bool) {
	if b, ok = bytes.CutPrefix(b, []byte(Format)); !ok {
		return nil, false
	}
	for len(b) > 0 {
		var p Peer
		if len(b) <= len(p.ID) || len(peers) == MaxPeers {
			return nil, false
		}
		b = b[copy(p.ID[:], b):]
		p.Ready = b[0] == 1
		if p.Name, b, ok = cutText(b[1:]); !ok {
			return nil, false
		}
		if p.Endpoint, b, ok = cutText(b); !ok {
			return nil, false
		}
		peers = append(peers, p)
	}
	return peers, true
}

func cutText(b []byte) (text string, rest []byte, ok bool) {
	if len(b) == 0 || len(b) <= int(b[0]) {
		return "", nil, false
	}
	end := 1 + int(b[0])
	return string(b[1:end]), b[end:], true
}
