package boxfile

import (
	"database/sql"
	"errors"
	"fmt"
	"iter"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/service/engine"
	"github.com/zyremesh/go-zyre/zre"
)

// ReconnectGrace is how long a box waits for a node that may have handled a letter for a service, after
// another instance of that service has connected.
const ReconnectGrace = 5 * time.Second

// CheckService returns an error if letters can't be addressed to the service. Endpoints are rejected
// because only services are announced, so a sender could not find the nodes that offer one.
func CheckService(name string) error {
	if _, endpoint, ok := engine.Split(name); !ok || endpoint != "" {
		return fmt.Errorf("service %q cannot receive letters: expected 1 to 64 letters, digits, - and _, without an endpoint", name)
	}
	return nil
}

// Status is a letter without its body. Its times are Unix milliseconds.
type Status struct {
	Seq             int64
	Key, Chain      string
	State, Reason   string
	To              zre.ID
	Member          string // the member that must receive it; "" for any
	Service         string
	Posted, Expires int64
	Size            int
	Last            zre.ID   // the peer to which it was last sent, unless that peer reported a failure
	Doubts          []zre.ID // other peers that may have handled it
	Failures        int
	Error           string // error of the last failed attempt
	Behind          bool   // an earlier letter in its chain is pending
	Crowded         bool   // see NoteCrowded
	Trouble         string // why the program that sends the letters could not write to the box; set by List and Status

	packed []byte // the letters that it carries
}

const (
	selectStatus = "SELECT l.seq, key, chain, state, reason, peer, service, posted, expires, size, last, doubts," +
		" coalesce(failures, 0), coalesce(error, '')," +
		" " + unsettled + " AND EXISTS (SELECT 1 FROM letters WHERE " + unsettled + " AND chain = l.chain AND seq < l.seq)," +
		" state = 'waiting' AND failures IS NOT NULL, CASE state WHEN 'done' THEN body END, " + selectShifts +
		" FROM letters l LEFT JOIN letters_notes USING (seq) WHERE "
	selectHead = selectStatus + unsettled + " AND chain = ? ORDER BY l.seq LIMIT 1"
	// selectSpan selects the letters after ?1, up to the end of the first one's span.
	selectSpan = selectStatus + "l.seq > ?1 AND l.seq <= (SELECT min(seq) FROM letters WHERE seq > ?1) | ?2"
)

func (s *Status) columns() []any {
	return []any{
		&s.Seq, &s.Key, &s.Chain, &s.State, &s.Reason, idColumn{&s.To}, &s.Service, &s.Posted, &s.Expires, &s.Size,
		idColumn{&s.Last}, idsColumn{&s.Doubts}, &s.Failures, &s.Error, &s.Behind, &s.Crowded, &s.packed,
		shiftColumn{&s.Seq, &s.Posted, &s.Expires},
	}
}

// Tries returns the number of known delivery attempts.
func (s *Status) Tries() int {
	switch {
	case s.State == Done || s.State == Failed:
		return s.Failures + 1
	case s.Failures == 0 && !s.Last.IsZero():
		return 1
	}
	return s.Failures
}

// unwritable precedes the error that keeps a box from sending.
const unwritable = "the sender cannot write to its box: "

// Why explains why a letter is pending, or why it was settled without a response.
func (s *Status) Why() string {
	switch {
	case !Waits(s.State):
		return s.Reason
	case s.Trouble != "":
		return unwritable + s.Trouble
	case s.Behind:
		return "an earlier letter must be delivered first"
	case s.Error != "":
		return "the last attempt failed: " + s.Error
	case s.State == Sent:
		return "the receiver has not answered yet"
	case s.Crowded:
		return "postponed because too many other large letters were being sent to the receiver"
	case s.Member != "":
		return "no node of " + s.Member + " that is allowed to receive letters for " + s.Service + " has been reached"
	case s.To.IsZero():
		return "no node that receives letters for " + s.Service + " has been reached"
	}
	return "the receiver has not been reached, or does not receive letters for " + s.Service
}

// Head returns the first pending letter of a chain, or nil.
func (f *File) Head(chain string) (*Status, error) {
	var s Status
	err := f.stmtCache[selectHead].QueryRow(chain).Scan(s.columns()...)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, nil
	}
	s.readMember()
	return &s, err
}

// Status returns a letter, or ErrUnknown.
func (f *File) Status(key string) (s Status, err error) {
	err = f.read.QueryRow(selectStatus+"key = ?", key).Scan(s.columns()...)
	if errors.Is(err, sql.ErrNoRows) {
		s, err = f.findPacked(key)
	}
	s.readMember()
	s.Trouble = f.trouble()
	return s, err
}

// Outcome returns a letter's state, reason and response, or ErrUnknown.
func (f *File) Outcome(key string) (state, reason string, answer []byte, err error) {
	err = f.read.QueryRow("SELECT state, reason, answer FROM letters WHERE key = ?", key).Scan(&state, &reason, &answer)
	if errors.Is(err, sql.ErrNoRows) {
		s, err := f.findPacked(key)
		return s.State, "", nil, err
	}
	return state, reason, answer, err
}

// Refusal parses the stored reason of a rejected letter into a failure.
func Refusal(reason string) *engine.Failure {
	f := &engine.Failure{}
	code, text, _ := strings.Cut(reason, " ")
	if _, err := fmt.Sscan(code, &f.Code); err == nil {
		f.Text = text
	}
	return f
}

// List yields all letters, oldest first. It does not hold a connection while the loop body runs.
func (f *File) List() iter.Seq2[Status, error] {
	return func(yield func(Status, error) bool) {
		for last := int64(0); ; {
			rows, err := f.read.Query(selectSpan, last, packSpan-1)
			page, err := collect(rows, err, (*Status).columns)
			if err != nil {
				yield(Status{}, err)
				return
			}
			if len(page) == 0 {
				return
			}
			trouble := f.trouble()
			page = unpackAll(page)
			for _, s := range page {
				if s.Seq <= last { // It was packed after an earlier query had returned it.
					continue
				}
				s.Trouble = trouble
				s.readMember()
				if !yield(s, nil) {
					return
				}
			}
			last = page[len(page)-1].Seq
		}
	}
}
