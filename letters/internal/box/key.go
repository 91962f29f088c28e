package box

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	laneDigits   = 32
	numberDigits = 15

	// Unordered is the lane of letters that may arrive in any order.
	Unordered = "*"
	// unorderedChains is the number of chains over which such letters are spread.
	unorderedChains = 16
	// maxNumbered limits the lanes that Numbers tracks. It is safe to give a chain a new lane at any
	// time.
	maxNumbered = 10_000
)

// Key returns the key of a letter, which consists of its lane (16 random bytes) and its sequence number
// in that lane.
func Key(lane [16]byte, number int64) string { return fmt.Sprintf("%x-%d", lane, number) }

// ParseKey splits a key into its lane and number.
func ParseKey(key string) (lane string, number int64, ok bool) {
	lane, digits, _ := strings.Cut(key, "-")
	isLane := len(lane) == laneDigits && strings.Trim(lane, "0123456789abcdef") == ""
	isNumber := digits != "" && len(digits) <= numberDigits && strings.Trim(digits, "0123456789") == ""
	if !isLane || !isNumber {
		return "", 0, false
	}
	number, err := strconv.ParseInt(digits, 10, 64)
	return lane, number, err == nil && number > 0
}

// Numbers assigns chains and keys to letters. Each time a file is opened, it gets a new Numbers and
// therefore new lanes. Otherwise a restored copy of the file would reuse sequence numbers.
type Numbers struct {
	draw  func(purpose string) [16]byte
	lanes map[string]*numbered // by chain
}

type numbered struct {
	id   [16]byte
	last int64
}

// NewNumbers returns Numbers that get their random bytes from draw.
func NewNumbers(draw func(purpose string) [16]byte) *Numbers {
	return &Numbers{draw: draw, lanes: map[string]*numbered{}}
}

// Next returns the chain and the key of a new letter. The caller must store letters in the
// order of the calls, because a receiver drops a letter whose number is lower than the last.
func (n *Numbers) Next(to zre.ID, service, lane string) (chain, key string) {
	name := "=" + lane
	if lane == Unordered {
		name = fmt.Sprintf("*%d", n.draw("unordered")[0]%unorderedChains)
	}
	chain = " " + service + " " + name
	if !to.IsZero() {
		chain = to.String() + chain
	}
	own := n.lanes[chain]
	if own == nil {
		if len(n.lanes) >= maxNumbered {
			clear(n.lanes)
		}
		own = &numbered{id: n.draw(chain)}
		n.lanes[chain] = own
	}
	own.last++
	return chain, Key(own.id, own.last)
}
