package node

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// sessionInfo is the value of the header X-ZYRE-SESSION, with which two go-zyre nodes resume a session
// on a new connection. Other implementations never receive it. The fields are from the point of view
// of the node that sends the HELLO, and all counts are of whispers and shouts.
//
// Each direction has a random token, generated for the HELLO that started it. A peer without the
// tokens cannot resume the session: it can only start another one.
type sessionInfo struct {
	token     uint64 // identifies the direction from the sender to the receiver; 0 if there is no header
	mailbox   Link   // the sender's number for this connection
	peerToken uint64 // identifies the opposite direction; 0 if the sender has had no HELLO yet
	received  int64  // messages that the sender has received in the opposite direction

	// resumes is true if the HELLO asks to resume. The remaining fields are zero otherwise.
	resumes bool
	sent    int64 // messages sent in this session, on earlier connections
	resent  int64 // how many of the last ones follow the HELLO again; at most sent
	// hearsNothing is true if the sender's PING is overdue and the receiver is silent, so that the
	// receiver's mailbox is probably dead too.
	hearsNothing bool
}

// maxSessionCount limits the decimal numbers in the header, so that sums of them cannot overflow.
const maxSessionCount = 1 << 62

// longestSessionInfo has the longest text of all.
var longestSessionInfo = sessionInfo{
	token: math.MaxUint64, mailbox: math.MaxUint64, peerToken: math.MaxUint64, received: math.MaxInt64,
	resumes: true, sent: math.MaxInt64, resent: math.MaxInt64,
}

// sessionInfo returns the session information for our next HELLO to p.
func (p *peer) sessionInfo() *sessionInfo {
	info := &sessionInfo{token: p.token, mailbox: p.mailbox.link}
	if p.recv.token != 0 {
		info.peerToken = p.recv.token
		info.received = p.recv.received
	}
	return info
}

// notResent returns how many messages the receiver must already have, because they are not resent.
func (s *sessionInfo) notResent() int64 { return s.sent - s.resent }

// quotesOurToken reports whether s, which came from p, quotes the token of our current session.
func (s *sessionInfo) quotesOurToken(p *peer) bool {
	return s.peerToken != 0 && s.peerToken == p.token
}

func (s *sessionInfo) header() zre.Header {
	text := fmt.Sprintf("%x,%d,%x,%d", s.token, s.mailbox, s.peerToken, s.received)
	if s.resumes {
		flag := 0
		if s.hearsNothing {
			flag = 1
		}
		text += fmt.Sprintf(",%d,%d,%d", s.sent, s.resent, flag)
	}
	return zre.Header{Name: sessionHeader, Value: text}
}

// parseSessionInfo returns the session information in a HELLO. It returns the zero value if there
// is no header, or if the header is not one that this library would send.
func parseSessionInfo(h *zre.Hello) sessionInfo {
	text, _ := h.Headers.Get(sessionHeader)
	words := strings.Split(text, ",")
	if len(words) != 4 && len(words) != 7 {
		return sessionInfo{}
	}
	valid := true
	parse := func(word string, base int, limit uint64) uint64 {
		n, err := strconv.ParseUint(word, base, 64)
		valid = valid && err == nil && n <= limit
		return n
	}
	token := func(word string) uint64 { return parse(word, 16, math.MaxUint64) }
	count := func(word string) int64 { return int64(parse(word, 10, maxSessionCount)) }

	s := sessionInfo{token: token(words[0]), mailbox: Link(count(words[1])), peerToken: token(words[2]), received: count(words[3])}
	if len(words) == 7 {
		s.resumes = true
		s.sent = count(words[4])
		s.resent = count(words[5])
		s.hearsNothing = count(words[6]) > 0
	}
	resumesUnknownSession := s.resumes && s.peerToken == 0
	if !valid || s.token == 0 || s.resent > s.sent || resumesUnknownSession {
		return sessionInfo{}
	}
	return s
}

// shownHeaders returns the headers of a HELLO that the application sees, without those for
// this library alone. It does not change h.
func shownHeaders(h zre.Headers) zre.Headers {
	internal := func(h zre.Header) bool {
		return h.Name == sessionHeader || h.Name == limitsHeader || h.Name == acksHeader || h.Name == leafCountHeader
	}
	if !slices.ContainsFunc(h, internal) {
		return h
	}
	var shown zre.Headers // often stays empty, and is kept for the whole session
	for _, header := range h {
		if !internal(header) {
			shown = append(shown, header)
		}
	}
	return shown
}

// newTokenSource returns the source of a node's session tokens. They are as hard to guess as
// Config.Seed.
func newTokenSource(cfg *Config) *rand.ChaCha8 {
	var seed [32]byte
	binary.BigEndian.PutUint64(seed[:], cfg.Seed)
	copy(seed[8:], cfg.ID[:])
	return rand.NewChaCha8(seed)
}
