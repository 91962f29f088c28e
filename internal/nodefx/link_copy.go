package nodefx

// LinkCopySlot is embedded in a beacon.Beacon.
type LinkCopySlot struct{ isWanted bool }

func (s *LinkCopySlot) linkCopy() *bool { return &s.isWanted }

// A LinkCopier can send a datagram to hosts with a different netmask too.
type LinkCopier interface{ linkCopy() *bool }

// LinkCopyOf returns the flag that makes c do so for its next datagram. It must not be set while c is sending.
func LinkCopyOf(c LinkCopier) *bool { return c.linkCopy() }
