package link

import (
	"encoding/binary"
	"fmt"
	"time"
)

// The commands that may arrive after the handshake. The case of a name matters. RFC 37,
// "Commands".
const (
	cmdPing      = "PING"
	cmdPong      = "PONG"
	cmdError     = "ERROR"
	cmdSubscribe = "SUBSCRIBE"
	cmdCancel    = "CANCEL"
)

// ttlUnit is the unit of PING's time to live.
const ttlUnit = 100 * time.Millisecond

// cutCommand splits a command body into name and data.
//
//	name length (1)  name  data
func cutCommand(body []byte) (name, data []byte, err error) {
	if len(body) == 0 || len(body)-1 < int(body[0]) {
		return nil, nil, fmt.Errorf("%w: truncated command name", ErrProtocol)
	}
	end := 1 + int(body[0])
	return body[1:end], body[end:], nil
}

// parsePing returns how long the sender may be silent from now on, 0 for no limit, and
// the context that PONG has to echo. RFC 37, "Connection Heartbeating".
func parsePing(data []byte) (ttl time.Duration, context []byte, err error) {
	if len(data) < 2 {
		return 0, nil, fmt.Errorf("%w: PING has no TTL", ErrProtocol)
	}
	ttl = time.Duration(binary.BigEndian.Uint16(data)) * ttlUnit
	context = data[2:]
	return ttl, context[:min(len(context), maxPingContext)], nil
}

// appendPong appends the frame that answers a PING with that context.
func appendPong(dst, context []byte) []byte {
	dst = appendHeader(dst, flagCommand, 1+len(cmdPong)+len(context))
	dst = append(dst, byte(len(cmdPong)))
	dst = append(dst, cmdPong...)
	return append(dst, context...)
}

// peerError reads the data of an ERROR. RFC 23, "The NULL Security Mechanism".
//
//	reason length (1)  reason
func peerError(data []byte) error {
	if len(data) == 0 {
		return &PeerError{}
	}
	reason := data[1:min(len(data), 1+int(data[0]))]
	return &PeerError{Reason: string(reason[:min(len(reason), maxReason)])}
}

// subscription turns the body of a SUBSCRIBE or CANCEL command, in place, into the
// message of ZMTP 3.0: 01 or 00, and the prefix. The first byte replaces the last letter
// of the command's name.
func subscription(body []byte, name string) []byte {
	frame := body[len(name):len(body):len(body)]
	frame[0] = 0
	if name == cmdSubscribe {
		frame[0] = 1
	}
	return frame
}
