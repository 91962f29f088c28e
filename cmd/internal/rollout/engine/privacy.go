package engine

import "github.com/zyremesh/go-zyre/curve"

// Privacy says who may learn the name and digest of a version: everyone, or the sender with this Tag. The zero
// value means that neither is known, and so stands for nobody.
type Privacy string

// Public is the Privacy of a version that was published to all peers, a group or a role.
const Public Privacy = "public"

// PrivateTo returns the Privacy of a version from "zyre publish --to" or a mirror. Without a key, the origin
// identifies its sender.
func PrivateTo(key curve.Key, origin string) Privacy {
	switch {
	case !key.IsZero():
		return Privacy(Tag(key.String()))
	case origin != "":
		return Privacy(Tag(origin))
	}
	return ""
}

// WithOrderOf returns an item that shows which publications the receiver has seen according to other, but not
// the content of the newest one.
func (item Item) WithOrderOf(other *Item) Item {
	item.Seen = other.Seen
	item.Role = other.Role
	item.Stamp = UnknownStamp
	item.Next = short(NoContent)
	return item
}
