package mirror

import (
	"errors"
	"strconv"
	"strings"
)

// State is what a receiver has found under the name of a receipt.
type State byte

// The states, as they appear in a list.
const (
	Intact    State = 'f' // a file or link, as it was delivered
	Modified  State = 'm'
	Removed   State = 'r'
	Directory State = 'd' // a directory that was created for the sender
)

// A Copy is an entry that a sender has delivered.
type Copy struct {
	Name   string // slash-separated, below the top of the tree; "." for that directory itself
	State  State
	Disk   string // the Tag in its mark, or "" if it is not marked
	SHA256 string // the digest of what was delivered, in hex

	// These are set for Intact and Directory.
	ModTime int64 // see framing.FileTime
	Mode    int64 // permission bits
	Group   int64
	Allowed int64 // the permission bits that the receiver's umask allows
	// IsAdopted is that of disk.Limit.
	IsAdopted bool
}

// Append appends c as a line of a list. A name never contains control characters.
func (c *Copy) Append(list []byte) []byte {
	list = append(list, byte(c.State), '\t')
	for _, number := range [...]int64{c.ModTime, c.Mode, c.Group, c.Allowed} {
		list = append(strconv.AppendInt(list, number, 10), '\t')
	}
	for _, text := range [...]string{c.Disk, "\t", c.SHA256, "\t", c.Name} {
		list = append(list, text...)
	}
	if c.IsAdopted {
		list = append(list, "\t"+adoptedField...)
	}
	return append(list, '\n')
}

const adoptedField = "a"

var errMalformed = errors.New("malformed list of copies")

// ParseCopy parses a line of a list. It ignores further fields, and does not validate the name.
func ParseCopy(line string) (c Copy, err error) {
	line = strings.TrimSuffix(line, "\n")
	next := func() (field string) {
		field, line, _ = strings.Cut(line, "\t")
		return field
	}
	state := next()
	for _, number := range [...]*int64{&c.ModTime, &c.Mode, &c.Group, &c.Allowed} {
		if *number, err = strconv.ParseInt(next(), 10, 64); err != nil {
			return c, errMalformed
		}
	}
	c.Disk = next()
	c.SHA256 = next()
	c.Name = next()
	c.IsAdopted = next() == adoptedField
	if len(state) != 1 || c.Name == "" {
		return c, errMalformed
	}
	c.State = State(state[0])
	return c, nil
}
