package boxfile

import (
	"bytes"
	"net/url"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// AnyNode is stored as the receiver of a letter that is addressed to any node of a member. It is part of the
// stored format, in which a zero ID means any instance of the service.
var AnyNode = zre.ID(bytes.Repeat([]byte{0xff}, len(zre.ID{})))

// Destination returns the service part of a chain's name. It includes the member that the letters are
// addressed to, if any.
func Destination(service, member string) string {
	if member == "" {
		return service
	}
	return service + "@" + url.QueryEscape(member)
}

// readMember sets Member from the name of the chain, whose second word is a Destination.
func (s *Status) readMember() {
	_, rest, _ := strings.Cut(s.Chain, " ")
	destination, _, _ := strings.Cut(rest, " ")
	_, escaped, _ := strings.Cut(destination, "@")
	member, err := url.QueryUnescape(escaped)
	if err != nil || member == "" {
		return
	}
	s.Member = member
	if s.To == AnyNode {
		s.To = zre.ID{}
	}
}

// An Owner maps a node ID to the member whose key the node had when the box learned its name. It is
// stored as the setting "owner ID".
type Owner struct {
	Peer   zre.ID
	Member string
}

const isOwner = "name LIKE 'owner %'"

// Owners returns the owners of all IDs that have one.
func (f *File) Owners() ([]Owner, error) {
	rows, err := f.read.Query("SELECT substr(name, 7), value FROM settings WHERE " + isOwner)
	return collect(rows, err, func(o *Owner) []any { return []any{idColumn{&o.Peer}, &o.Member} })
}

// PutOwner stores the owner of an ID.
func (t *Tx) PutOwner(o Owner) error {
	_, err := t.tx.Exec("INSERT OR REPLACE INTO settings VALUES ('owner ' || ?, ?)", formatIDs(o.Peer), o.Member)
	return err
}

// ForgetOwners is the step that deletes the owners of IDs that no name or letter refers to.
func (t *Tx) ForgetOwners(*Sweep, int64) (Batch, error) {
	n, err := t.affected("DELETE FROM settings WHERE name IN (SELECT name FROM settings WHERE "+isOwner+
		" AND substr(name, 7) NOT IN (SELECT peer FROM names UNION SELECT peer FROM letters) LIMIT ?)", t.batchRows())
	return Batch{Rows: n, More: int64(n) == t.batchRows()}, err
}
