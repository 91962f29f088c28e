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

// A Sender is who has delivered a file, or wants to.
type Sender struct {
	// ID is its key in a secure mesh, and otherwise its node name, which may change with each run. It is empty for the user.
	ID string
	// Origin identifies a sender without a key. It is empty if the sender has none, like a C program.
	Origin string
}

// Facts describe a receiver and its mesh, for one file and the sender that wants to change it.
type Facts struct {
	IsSecure   bool
	HasRoster  bool
	Overwrite  bool // the flag of the receiver
	HasCommand bool // the receiver has an install command, or confirm
	Force      bool // the flag of the sender
	IsDenied   bool // the rules of the roster do not let the sender publish the name
	IsLost     bool // the sender of the file was lost in a power cut
	// HasLeft means that the sender of the file is not in the roster or, without security, not connected.
	HasLeft bool
}

// OwnerOf returns whose a file is for a sender, given the one in its receipt.
func OwnerOf(recorded, sender Sender, f Facts) Owner {
	isShared := f.Overwrite || f.HasCommand
	isSameID := recorded.ID == sender.ID
	switch {
	case recorded.ID == "":
		return User
	case f.IsDenied:
		return Other
	case f.IsSecure && isSameID:
		return Own
	case f.IsSecure && f.HasRoster:
		return yieldedIf(f.Force || isShared || f.HasLeft)
	case f.IsSecure: // Anybody with the passphrase can make a key, so only the first one counts.
		return yieldedIf(f.IsLost && f.Overwrite)
	case recorded.Origin == sender.Origin && sender.Origin != "":
		return Own
	case recorded.Origin != "" && sender.Origin != "":
		return yieldedIf(f.Force || isShared)
	case recorded.Origin == "" && isSameID:
		return Own
	}
	return yieldedIf(f.Force || f.HasLeft || isSameID) // Only names are known, and one that has left may be this sender's.
}

func yieldedIf(mayTakeOver bool) Owner {
	if mayTakeOver {
		return Yielded
	}
	return Other
}
