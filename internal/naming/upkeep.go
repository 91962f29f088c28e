package naming

import (
	"bytes"
	"strings"
)

// Upkeep is the traffic with which the members of a map compare their copies. It contains no entries, so nothing
// is lost if it does not arrive before a node stops.

const (
	// UpkeepID begins the ID of a call that is upkeep.
	UpkeepID = "upkeep-"
	// ProbeID begins the ID of a call that only asks for a sign of life. UpkeepID may follow it.
	ProbeID = "zsv-pieces-"
)

// IsUpkeepCall reports whether a call is upkeep. A put without entries is an invitation to sync.
func IsUpkeepCall(name string, body []byte) bool {
	if !strings.HasPrefix(name, MapService) {
		return false
	}
	_, endpoint, _ := strings.Cut(name, ".")
	isInvitation := endpoint == "put" && len(body) == 0
	return endpoint == "sync" || endpoint == "$ping" || isInvitation
}

// IsUpkeep reports whether a message with this first frame is upkeep, or flow control, which matters only
// together with the messages that it paces.
func IsUpkeep(frame []byte) bool {
	if bytes.HasPrefix(frame, []byte("ZSV1 SOME ")) {
		head, piece, _ := bytes.Cut(frame, []byte("\n\n"))
		const offsetWord = 4
		words := bytes.Fields(head)
		return len(words) > offsetWord && string(words[offsetWord]) == "0" && isWholeUpkeep(piece)
	}
	return isWholeUpkeep(frame)
}

func isWholeUpkeep(frame []byte) bool {
	const idAt = len("ZSV1 CALL ")
	if len(frame) < idAt {
		return false
	}
	hasUpkeepID := bytes.HasPrefix(bytes.TrimPrefix(frame[idAt:], []byte(ProbeID)), []byte(UpkeepID))
	switch string(frame[:idAt]) {
	case "ZSV1 MARK ", "ZSV1 SEEN ", "ZSV1 DROP ":
		return true
	case "ZSV1 PART ":
		return hasUpkeepID && describesMap(frame)
	}
	return hasUpkeepID && bytes.HasPrefix(frame, []byte("ZSV1 "))
}

// describesMap reports whether a part of a sync response is a summary, as opposed to an entry.
func describesMap(part []byte) bool {
	_, body, _ := bytes.Cut(part, []byte("\n\n"))
	return bytes.HasPrefix(body, []byte("ZKV1 STATE ")) || bytes.HasPrefix(body, []byte("ZKV1 WITHHELD "))
}
