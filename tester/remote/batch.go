package remote

import (
	"encoding/binary"
	"errors"
)

// The items of a batch of records:
//
//	item = source kind length body
//	source = 4OCTET                  ; which home of the agent
//	kind = %x52 / %x54 / %x45        ; 'R' record, 'T' time, 'E' end
//	length = 4OCTET                  ; of body
//
// Numbers are big-endian; a time's body has 8 octets.
const (
	itemRecord = 'R'
	itemTime   = 'T'
	itemEnd    = 'E'
	itemHead   = 9
)

var errBatch = errors.New("remote: malformed record batch")

func appendBatch(dst []byte, source uint32, kind byte, body []byte) []byte {
	dst = binary.BigEndian.AppendUint32(dst, source)
	dst = append(dst, kind)
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(body)))
	return append(dst, body...)
}

func timeBytes(at int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(at)) }

// eachItem calls see for every item of a batch.
func eachItem(b []byte, see func(source uint32, kind byte, body []byte) error) error {
	for len(b) > 0 {
		if len(b) < itemHead {
			return errBatch
		}
		size := uint64(binary.BigEndian.Uint32(b[5:]))
		if uint64(len(b)-itemHead) < size {
			return errBatch
		}
		if err := see(binary.BigEndian.Uint32(b), b[4], b[itemHead:itemHead+size]); err != nil {
			return err
		}
		b = b[itemHead+size:]
	}
	return nil
}
