package model

import (
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zyre"
)

// KeyTagOf returns the value of Who.KeyTag that names a key.
func KeyTagOf(key curve.Key) string { return HashOf([]string{"key tag", string(key[:])}).String() }

// PersonID returns a text that means only this person: NODE[/GUEST][@KEYTAG]. A node chooses its own ID and those
// of its guests, so either alone could be copied.
func (w Who) PersonID() string {
	id := w.Node.String()
	if w.Guest != "" {
		id += "/" + w.Guest
	}
	if w.KeyTag != "" {
		id += "@" + w.KeyTag
	}
	return id
}

// ParsePersonID returns the Address and KeyTag in the result of PersonID. A host may have a slash without a guest.
func ParsePersonID(text string) (w Who, ok bool) {
	text, w.KeyTag, _ = strings.Cut(strings.ToLower(strings.TrimSpace(text)), "@")
	text, w.Guest, _ = strings.Cut(text, "/")
	var err error
	w.Node, err = zyre.ParseID(text)
	return w, err == nil
}
