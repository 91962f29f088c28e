package diagnosis

import (
	"bytes"
	"math"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// ViewHeader is the header of a node that asks for views. Its value is ViewFormat.
	ViewHeader = "X-DOCTOR"
	// ViewFormat begins every view.
	ViewFormat = "zyre-peers/1"
	// MaxViewPeers is the maximum number of peers in a view. A node with more sends no view, because their total size
	// grows quadratically with the mesh.
	MaxViewPeers = 256
	// MaxDoctors limits how many peers concurrently receive a node's view.
	MaxDoctors = 4
)

// A ViewPeer is one entry of a view.
type ViewPeer struct {
	ID       zre.ID
	Ready    bool // false if the peer is evasive or silent
	Name     string
	Endpoint string
}

// EncodeView returns the view of a node with these peers. It truncates strings to 255 bytes.
func EncodeView(peers []ViewPeer) []byte {
	b := []byte(ViewFormat)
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

// DecodeView returns the peers of a view. It reports false if b is not a valid view.
func DecodeView(b []byte) (peers []ViewPeer, ok bool) {
	if b, ok = bytes.CutPrefix(b, []byte(ViewFormat)); !ok {
		return nil, false
	}
	for len(b) > 0 {
		var p ViewPeer
		if len(b) <= len(p.ID) || len(peers) == MaxViewPeers {
			return nil, false
		}
		b = b[copy(p.ID[:], b):]
		p.Ready = b[0] == 1
		p.Name, b, ok = cutText(b[1:])
		if !ok {
			return nil, false
		}
		p.Endpoint, b, ok = cutText(b)
		if !ok {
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
