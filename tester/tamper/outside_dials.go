package tamper

import "strings"

// dialsOutsideTest reports whether a frame could make a node connect to an address outside the
// test. It is used as proxy.Meddler.Forbid. An endpoint in a HELLO is a length and
// tcp://host:port: RFC 36, "TCP Protocol Grammar".
func dialsOutsideTest(frame []byte, own map[string]bool) bool {
	const scheme = "tcp://"
	text := strings.ToLower(string(frame))
	for at := 0; ; {
		i := strings.Index(text[at:], scheme)
		if i < 0 {
			return false
		}
		at += i
		if at == 0 || !own[text[at:min(len(text), at+int(text[at-1]))]] {
			return true
		}
		at += len(scheme)
	}
}
