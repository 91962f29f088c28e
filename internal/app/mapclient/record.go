package mapclient

import (
	"bytes"

	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared/engine"
)

// A Record is an entry or a change, as a member reports it.
type Record struct {
	Key     string
	Value   []byte
	Stamp   string // the greater stamp wins; compared as text
	Deleted bool
	bound   bool
	Ready   bool // marks the end of the initial entries; such a record has no key
}

// parseRecord returns false for a message of another kind.
func parseRecord(message []byte) (Record, bool) {
	m, err := wire.Parse(engine.Magic, message)
	if err != nil {
		return Record{}, false
	}
	verb := string(m.Verb)
	if verb == "READY" {
		return Record{Ready: true}, true
	}
	rec := Record{Key: m.Word(0), Value: bytes.Clone(m.Body), Deleted: verb == "DEL"}
	rec.Stamp, _ = m.Line("stamp")
	bound, _ := m.Line("bound")
	rec.bound = bound == "yes"
	return rec, verb == "SET" || rec.Deleted
}
