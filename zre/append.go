package zre

import (
	"encoding/binary"
	"strconv"
)

// AppendHead appends the header frame of m; Content is not part of it. For an unknown Kind, it
// writes only the common fields. m must be valid (see Validate): a string that does not fit its
// length field is a bug in the caller, and panics.
func AppendHead(dst []byte, m *Msg) []byte {
	dst = append(dst, signature>>8, signature&0xff, byte(m.Kind), version)
	dst = binary.BigEndian.AppendUint16(dst, m.Seq)
	switch m.Kind {
	case KindHello:
		dst = appendText(dst, m.Hello.Endpoint)
		dst = binary.BigEndian.AppendUint32(dst, uint32(len(m.Hello.Groups)))
		for _, g := range m.Hello.Groups {
			dst = appendLongText(dst, g)
		}
		dst = append(dst, m.Status)
		dst = appendText(dst, m.Hello.Name)
		dst = AppendHeaders(dst, m.Hello.Headers)
	case KindShout:
		dst = appendText(dst, m.Group)
	case KindJoin, KindLeave:
		dst = append(appendText(dst, m.Group), m.Status)
	case KindElect, KindLeader:
		dst = appendText(dst, m.Group)
		dst = appendText(dst, m.Node)
	}
	return dst
}

// AppendWhisper is like AppendHead for a WHISPER with the sequence number seq.
func AppendWhisper(dst []byte, seq uint16) []byte {
	return binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint32(dst, plainHead), seq)
}

// HeadSize returns the number of bytes that AppendHead adds for m.
func HeadSize(m *Msg) int {
	switch m.Kind {
	case KindHello:
		n := headBytes + 1 + len(m.Hello.Endpoint) + 4 + 1 + 1 + len(m.Hello.Name)
		for _, g := range m.Hello.Groups {
			n += 4 + len(g)
		}
		return n + headersSize(m.Hello.Headers)
	case KindShout:
		return headBytes + 1 + len(m.Group)
	case KindJoin, KindLeave:
		return headBytes + 1 + len(m.Group) + 1
	case KindElect, KindLeader:
		return headBytes + 1 + len(m.Group) + 1 + len(m.Node)
	}
	return headBytes
}

// PutSeq sets the sequence number in an encoded header frame, so that a SHOUT can be encoded once
// for all its receivers.
func PutSeq(head []byte, seq uint16) { binary.BigEndian.PutUint16(head[4:headBytes], seq) }

func appendText(dst []byte, s string) []byte {
	if len(s) > maxText {
		panic("invariant: zre: a text of " + strconv.Itoa(len(s)) + " bytes reached AppendHead; Validate refuses it")
	}
	return append(append(dst, byte(len(s))), s...)
}

func appendLongText(dst []byte, s string) []byte {
	return append(binary.BigEndian.AppendUint32(dst, uint32(len(s))), s...)
}
