package swim

import (
	"errors"
	"fmt"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/memberlist"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// metaVersion is the version of the layout. Later versions may add entries to the map.
const metaVersion = 1

// Limits of metadata.
const (
	maxEndpoints = 16
	maxText      = 255
)

// meta is the metadata of a member.
type meta struct {
	Version   int      `codec:"v"`
	ID        []byte   `codec:"id"`
	Endpoints []string `codec:"ep"`
	Key       string   `codec:"key,omitempty"`
	Cluster   string   `codec:"cl,omitempty"`
}

var errMeta = errors.New("swim: invalid node metadata")

// handle returns MessagePack settings that distinguish binary data from strings. MaxInitLen limits the
// memory allocated for an untrusted length.
func handle() *codec.MsgpackHandle {
	h := &codec.MsgpackHandle{}
	h.RawToString = true
	h.WriteExt = true
	h.MaxInitLen = maxEndpoints
	return h
}

// appendMeta encodes metadata with up to limit bytes. If necessary, it drops the last
// endpoints.
func appendMeta(m *zyre.SwimMember, limit int) []byte {
	w := meta{Version: metaVersion, ID: m.ID[:], Key: m.Key, Cluster: m.Cluster}
	w.Endpoints = m.Endpoints[:min(len(m.Endpoints), maxEndpoints)]
	for {
		var b []byte
		if err := codec.NewEncoderBytes(&b, handle()).Encode(&w); err != nil {
			panic("invariant: swim: metadata cannot be encoded: " + err.Error())
		}
		if len(b) <= limit || len(w.Endpoints) == 0 {
			return b[:min(len(b), limit)]
		}
		w.Endpoints = w.Endpoints[:len(w.Endpoints)-1]
	}
}

// parseMeta parses the metadata of a member.
func parseMeta(b []byte) (m zyre.SwimMember, err error) {
	if len(b) > memberlist.MetaMaxSize {
		return m, fmt.Errorf("%w: %d bytes, limit %d", errMeta, len(b), memberlist.MetaMaxSize)
	}
	var r meta
	if err := codec.NewDecoderBytes(b, handle()).Decode(&r); err != nil {
		return m, fmt.Errorf("%w: %.80q", errMeta, err.Error())
	}
	switch {
	case r.Version != metaVersion:
		return m, fmt.Errorf("%w: version %d", errMeta, r.Version)
	case len(r.ID) != len(m.ID):
		return m, fmt.Errorf("%w: the ID has the wrong length (%d bytes)", errMeta, len(r.ID))
	case len(r.Endpoints) > maxEndpoints || len(r.Cluster) > maxText || len(r.Key) > maxText:
		return m, fmt.Errorf("%w: a field exceeds its limit", errMeta)
	}
	m = zyre.SwimMember{ID: zyre.ID(r.ID), Key: r.Key, Cluster: r.Cluster}
	if m.ID.IsZero() {
		return zyre.SwimMember{}, fmt.Errorf("%w: the ID is zero", errMeta)
	}
	for _, text := range r.Endpoints {
		if ep, err := zre.ParseEndpoint(text); err == nil {
			m.Endpoints = append(m.Endpoints, ep.String())
		}
	}
	return m, nil
}
