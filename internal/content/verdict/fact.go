package verdict

import (
	"errors"
	"net/netip"

	"github.com/zyremesh/go-zyre/curve"
)

// ErrFinal matches an inbox's error for a file that counts as Failed, but that its client does not request again.
var ErrFinal = errors.New("a retry would fail too")

// Kind is the type of a Fact. The kinds from Offered on are also the states of a file at a receiver, where
// zero means that nothing has happened yet.
type Kind uint8

// The kinds of facts.
const (
	Published  Kind = iota + 1 // the server has a new version of Path
	Withdrawn                  // Path was deleted
	Subscribed                 // the client wants the versions after Revision of the files below Path
	Busy                       // the connection has something to send, or has just sent a part of it
	Idle                       // the client has read everything that it may get
	Closed                     // the connection has ended

	Offered      // the transfer of a file has begun
	Sent         // it was sent completely, to a client that cannot report
	Acknowledged // such a client has read all files that were Sent
	Listed       // the client had the file when it subscribed
	Stored       // it has received, verified and flushed the file
	Failed       // it could not get or store the file, and may try again
	Declined     // it does not want the file
)

// HasArrived reports whether a file in this state counts as delivered.
func (k Kind) HasArrived() bool { return k == Acknowledged || k == Listed || k == Stored }

// A Fact is something that a FILEMQ server has done, or has heard from a client.
type Fact struct {
	Kind   Kind
	Conn   Conn
	Client string // the name that the client claims
	Key    curve.Key
	Remote netip.AddrPort

	Path     string
	Revision uint64   // identifies the version; later ones have higher numbers
	SHA256   [32]byte // for Published
	Reason   string   // for Failed
}

// Conn identifies a connection. Later ones of the same server have higher links.
type Conn struct {
	Link        uint64
	IsForGroups bool // which of a publisher's two servers has it
}

// Options enable results and other extensions in a FILEMQ engine.
type Options struct {
	// Observe, if not nil, receives the facts of a server. It must not block or call the server.
	Observe func(Fact)
	// MaySend, if not nil, reports whether a file may be sent or announced to a client. If not, the subscription pauses
	// at that file, and asks again at each Tick. An empty path asks whether the client may count as behind.
	MaySend func(client string, key curve.Key, path, sha256 string) bool
	// Defers, if not nil, reports whether a change of the kind Published or Withdrawn must wait for one client. Later
	// changes overtake it, and the server asks again at each Tick. It must not block or call the server.
	Defers func(change Fact) bool
	// Resumes, if it is not empty, makes a Tick ask only for the clients with these names.
	Resumes []string
	// KeepsCopies makes a server send no deletions.
	KeepsCopies bool
	// Reports makes a client offer to report its results.
	Reports bool
	// LowPower makes an idle client send fewer heartbeats, and either end send no TCP keep-alives between them.
	LowPower bool
	// Archive makes a client accept the entries of package treeentry. It makes a server report them as failed for
	// other clients, and send changes of the modification time.
	Archive bool
	// Changing contains the sorted paths that a server holds back because they keep changing. Its driver
	// updates them before it passes on a heartbeat.
	Changing []string
	// OnChanging, if not nil, makes a client ask for those paths. Each call has the first few of them, and
	// replaces the previous one. It must not block or call the client.
	OnChanging func(paths []string)
}
