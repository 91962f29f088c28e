package swarm

import (
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/order"
)

// Limits of a Share.
const (
	// maxWaiting is how many pieces one connection may wait for.
	maxWaiting = 8 * Pending
	// maxPieceHolders is the number of most recent holders that are remembered for each piece.
	maxPieceHolders = 8
)

// Share records which pieces of a file this peer has sent to which peers. It outlives their
// connections, so that later receivers can be redirected to earlier ones.
type Share struct {
	first        int // number of peers that are sent a piece before requests are redirected
	noPublisher  bool
	have         []bool
	holders      []Holder   // all peers that have asked for the file
	pieceHolders [][]uint32 // the holders of each piece, as indices in holders
	waiting      []waiting
	excluded     map[uint64][]uint32 // holders to exclude for each connection, as sorted indices in holders
}

type waiting struct {
	link   uint64
	piece  int
	holder uint32
}

// Answer is the action to take for an ASK.
type Answer int

// The values of Answer.
const (
	Refuse Answer = iota // close the connection: the piece does not exist, or too many were requested
	Give                 // send the piece
	Wait                 // send the piece once Got returns the link
	Name                 // redirect to other holders
	Lack                 // answer that the piece is missing and not expected
)

// NewShare returns a Share for a file with the given number of pieces. If publishes is true, this
// peer is a publisher and has all pieces. Otherwise, it starts with none.
func NewShare(pieces int, publishes bool) *Share {
	s := &Share{first: MaxHolders, have: make([]bool, pieces), pieceHolders: make([][]uint32, pieces), excluded: map[uint64][]uint32{}}
	if publishes {
		s.first = 1
		s.All()
	}
	return s
}

// All records that this peer has all pieces.
func (s *Share) All() {
	for i := range s.have {
		s.have[i] = true
	}
}

// Have returns the set of pieces that this peer has.
func (s *Share) Have() Set { return SetOf(s.have) }

// Holders returns the peers that have asked for the file. The slice belongs to the Share.
func (s *Share) Holders() []Holder { return s.holders }

// Join adds a receiver, and returns the most recent other receivers, which it needs if the
// publisher leaves.
func (s *Share) Join(who Holder) (others []Holder) {
	for _, h := range s.holders {
		if h != who {
			others = append(others, h)
		}
	}
	s.add(who)
	return others[max(0, len(others)-MaxPeers):]
}

// Asked decides how to answer a request from who for a piece, received on the connection link. For
// a redirect, others contains the holders.
func (s *Share) Asked(link uint64, who Holder, piece int, need Need) (a Answer, others []Holder) {
	switch {
	case piece < 0 || piece >= len(s.have):
		return Refuse, nil
	case !s.have[piece] && s.noPublisher:
		return Lack, nil
	}
	for _, i := range s.pieceHolders[piece] {
		if _, useless := slices.BinarySearch(s.excluded[link], i); !useless && s.holders[i] != who {
			others = append(others, s.holders[i])
		}
	}
	limit := s.first
	if need == Again {
		limit = MaxHolders
		others = independent(others, who)
	}
	if n := len(others); n >= limit && need != Must {
		return Name, others[max(0, n-MaxHolders):]
	}
	if s.have[piece] {
		s.note(who, piece)
		return Give, nil
	}
	n := 0
	for _, w := range s.waiting {
		if w.link == link {
			n++
		}
	}
	if n >= maxWaiting {
		return Refuse, nil
	}
	s.waiting = append(s.waiting, waiting{link, piece, s.note(who, piece)})
	return Wait, nil
}

// independent keeps only the most recent holder of each key, or of each address in an open mesh, so
// that one member cannot hold both copies of a piece. Holders with the key or address of the asking
// peer are all kept: such receivers have to share the load too.
func independent(holders []Holder, asking Holder) (kept []Holder) {
	for i, h := range holders {
		owner := h.owner()
		hasSameOwner := func(later Holder) bool { return later.owner() == owner }
		if owner == asking.owner() || !slices.ContainsFunc(holders[i+1:], hasSameOwner) {
			kept = append(kept, h)
		}
	}
	return kept
}

func (h Holder) owner() fairshare.Owner { return fairshare.OwnerOf(h.Key, h.Addr.Addr()) }

// note records who as a holder of a piece, unless it does not accept connections.
func (s *Share) note(who Holder, piece int) (holder uint32) {
	i := s.add(who)
	given := s.pieceHolders[piece]
	if i != noHolder && !slices.Contains(given, i) {
		s.pieceHolders[piece] = append(given[max(0, len(given)+1-maxPieceHolders):], i)
	}
	return i
}

// add returns the index of a peer in holders.
func (s *Share) add(who Holder) uint32 {
	if i := s.find(who); i >= 0 {
		return uint32(i)
	}
	if who.Addr.Port() == 0 || len(s.holders) >= MaxSources {
		return noHolder
	}
	s.holders = append(s.holders, who)
	return uint32(len(s.holders) - 1)
}

const noHolder = 1<<32 - 1

func (s *Share) find(who Holder) int { return slices.Index(s.holders, who) }

// Without records that a connection cannot use a holder, so that it is not redirected there again.
func (s *Share) Without(link uint64, who Holder) {
	if i := s.find(who); i >= 0 {
		list := s.excluded[link]
		if at, found := slices.BinarySearch(list, uint32(i)); !found {
			s.excluded[link] = order.Insert(list, at, uint32(i))
		}
	}
}

// Got records that a piece has arrived, and returns the connections that are waiting for it.
func (s *Share) Got(piece int) (links []uint64) {
	s.have[piece] = true
	s.waiting = slices.DeleteFunc(s.waiting, func(w waiting) bool {
		if w.piece == piece {
			links = append(links, w.link)
		}
		return w.piece == piece
	})
	return links
}

// Let identifies a connection that is waiting for a piece that will never arrive.
type Let struct {
	Link  uint64
	Piece int
}

// Alone records whether no publisher is left for the missing pieces. If so, it returns
// the connections that wait for one.
func (s *Share) Alone(alone bool) (lets []Let) {
	s.noPublisher = alone
	if !alone {
		return nil
	}
	for _, w := range s.waiting {
		lets = append(lets, Let{w.link, w.piece})
		s.pieceHolders[w.piece] = slices.DeleteFunc(s.pieceHolders[w.piece], func(i uint32) bool { return i == w.holder })
	}
	s.waiting = nil
	return lets
}

// Gone removes a closed connection.
func (s *Share) Gone(link uint64) {
	s.waiting = slices.DeleteFunc(s.waiting, func(w waiting) bool { return w.link == link })
	delete(s.excluded, link)
}
