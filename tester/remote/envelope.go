package remote

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/zre"
)

// Agents announce themselves by these headers and a group.
const (
	agentHeader = "X-TESTER-AGENT" // the name
	nonceHeader = "X-TESTER-NONCE" // random for each process
	groupPrefix = "TESTER."        // followed by the team
)

// The kinds of envelope.
const (
	kindClaim   = "claim"
	kindAsk     = "ask"
	kindRelease = "release"
	kindAnswer  = "answer"
	kindRecords = "records"
)

// Requests besides those of actor.Ask.
const (
	doKill    = "kill"    // Name: the process it lives in
	doSuspend = "suspend" // Name
	doWake    = "wake"    // Name
	doTime    = "time"    // returns the time of the agent
)

// envelope is the first frame of a message.
type envelope struct {
	Kind string `json:"kind"`
	Run  string `json:"run"` // chosen by the controller for one run
	N    uint64 `json:"n"`   // number that grows with each message of a sender
	// Ask matches an answer to its request.
	Ask   int  `json:"ask,omitempty"`
	Apart bool `json:"apart,omitempty"` // start the node in a process of its own
	// Error is set in the answer to a failed request.
	Error string `json:"error,omitempty"`
}

// errForged is the error of open for a message without a valid signature.
var errForged = errors.New("remote: the message is not signed with the team's token")

// signer signs the messages between a controller and an agent. nonce belongs to the
// agent's process, so messages cannot be replayed to its next process.
type signer struct {
	token string
	nonce string
}

// newSigner normalizes the token, so that it does not matter how it was typed or saved.
func newSigner(token, nonce string) signer { return signer{textfile.Token(token), nonce} }

func (s signer) mac(from, to zre.ID, head, body []byte) []byte {
	m := hmac.New(sha256.New, []byte(s.token))
	for _, part := range [][]byte{from[:], to[:], []byte(s.nonce), head, body} {
		_, _ = fmt.Fprintf(m, "%d:", len(part)) // writing to a hash never fails
		_, _ = m.Write(part)
	}
	return m.Sum(nil)
}

// seal returns the frames of a message.
func (s signer) seal(from, to zre.ID, e envelope, body []byte) ([][]byte, error) {
	head, err := json.Marshal(e)
	if err != nil {
		return nil, err
	}
	return [][]byte{head, body, s.mac(from, to, head, body)}, nil
}

// open checks the frames of a message.
func (s signer) open(from, to zre.ID, frames [][]byte) (e envelope, body []byte, err error) {
	if len(frames) != 3 || !hmac.Equal(frames[2], s.mac(from, to, frames[0], frames[1])) {
		return e, nil, errForged
	}
	if err := json.Unmarshal(frames[0], &e); err != nil {
		return e, nil, fmt.Errorf("remote: %w", err)
	}
	return e, frames[1], nil
}

// IsName reports whether s is a valid agent name. The characters are restricted because the name
// appears in node names, in plan patterns, and on terminals.
func IsName(s string) bool { return agentName.MatchString(s) }

var agentName = regexp.MustCompile(`^[\w.-]{1,64}$`)
