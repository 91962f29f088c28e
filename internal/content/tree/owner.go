// Package tree makes every decision about a received file: whose it is, who may replace it, and how a copy of a
// directory becomes equal to its source. It is pure.
package tree

// Owner says whose a file is, as one sender sees it.
type Owner byte

// The owners. A modified copy keeps the owner in its receipt.
const (
	User    Owner = iota // it has no sender
	Own                  // this sender has delivered it
	Other                // another sender has, and this one must leave it alone
	Yielded              // another sender has, but this one may take it over
)

// MayReplace reports whether a sender may replace a file. overwrite is the flag of the receiver.
func MayReplace(o Owner, isModified, overwrite bool) bool {
	return (o == Own || o == Yielded) && (!isModified || overwrite)
}
