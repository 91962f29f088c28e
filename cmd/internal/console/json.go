package console

import (
	"bytes"
	"encoding/json"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// JSONLine returns v as one line of JSON that is safe for terminals.
func JSONLine(v any) []byte {
	var line bytes.Buffer
	enc := json.NewEncoder(&line)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(v); err != nil {
		panic("invariant: cli: a line of JSON can be encoded: " + err.Error())
	}
	return usertext.JSON(line.Bytes())
}

// JSONTime clamps a time received from a peer to the latest one that encoding/json can marshal.
func JSONTime(t time.Time) time.Time {
	if last := time.Date(9999, time.December, 30, 0, 0, 0, 0, time.UTC); t.After(last) {
		return last
	}
	return t
}

// JSONEvent is an event as --json prints it, with the fields in this order. A nil pointer
// means that this kind of event does not have the field.
type JSONEvent struct {
	Type     string             `json:"type"`
	Peer     string             `json:"peer"`
	Name     string             `json:"name"`
	Headers  *map[string]string `json:"headers,omitempty"`
	Endpoint *string            `json:"endpoint,omitempty"`
	Group    string             `json:"group,omitempty"`
	Frames   *[]string          `json:"frames,omitempty"`
	Frames64 *[][]byte          `json:"frames64,omitempty"`
	Reason   string             `json:"reason,omitempty"`
	Lost     int                `json:"lost,omitempty"`
	Identity
}

// JSONReady returns the READY object that describes the local node.
func JSONReady(node *zyre.Node) JSONEvent {
	endpoint := ""
	if all := node.Endpoints(); len(all) > 0 {
		endpoint = all[0]
	}
	self := IdentityOf(node, hooks.Guard(node).Self().Key)
	return JSONEvent{Type: "READY", Peer: node.ID().String(), Name: node.Name(), Endpoint: &endpoint, Identity: self}
}

// JSONEventOf returns the object for an event, given the peer's authenticated identity.
func JSONEventOf(ev *zyre.Event, identity Identity) JSONEvent {
	j := JSONEvent{
		Type: ev.Kind.String(), Peer: ev.Peer.String(), Name: ev.Name,
		Group: ev.Group, Reason: ev.Reason, Lost: ev.Lost, Identity: identity,
	}
	switch ev.Kind {
	case zyre.Enter:
		headers := ev.Headers
		if headers == nil {
			headers = map[string]string{}
		}
		j.Headers = &headers
		j.Endpoint = &ev.Endpoint
	case zyre.Whisper, zyre.Shout:
		j.setFrames(ev.Frames)
	}
	return j
}

// setFrames chooses text, or base64 for all frames if one of them is not text.
func (j *JSONEvent) setFrames(frames [][]byte) {
	texts := make([]string, len(frames))
	for i, f := range frames {
		if !utf8.Valid(f) {
			j.Frames64 = &frames // encoding/json writes bytes as base64
			return
		}
		texts[i] = string(f)
	}
	j.Frames = &texts
}

// JSONPeer is a peer as --json prints it.
type JSONPeer struct {
	Type     string            `json:"type"`
	Peer     string            `json:"peer"`
	Name     string            `json:"name"`
	Headers  map[string]string `json:"headers"`
	Endpoint string            `json:"endpoint"`
	Groups   []string          `json:"groups"`
	State    string            `json:"state"`
	RTT      int64             `json:"rtt_us"`
	Path     string            `json:"path"`
	Relay    string            `json:"relay,omitempty"` // the ID of the node that forwards
	Cipher   string            `json:"cipher,omitempty"`
	Leaf     bool              `json:"leaf,omitempty"`
	Identity
}

// JSONPeerOf returns the object for a peer, given its authenticated identity.
func JSONPeerOf(p zyre.Peer, identity Identity) JSONPeer {
	j := JSONPeer{
		Type: "PEER", Peer: p.ID.String(), Name: p.Name, Headers: p.Headers, Endpoint: p.Endpoint,
		Groups: p.Groups, State: StateWord(p.State), RTT: p.RTT.Microseconds(), Path: p.Path, Cipher: p.Cipher,
		Leaf: p.Leaf, Identity: identity,
	}
	if !p.Relay.IsZero() {
		j.Relay = p.Relay.String()
	}
	if j.Headers == nil {
		j.Headers = map[string]string{}
	}
	if j.Groups == nil {
		j.Groups = []string{}
	}
	return j
}
