package retention

// Limits of the room attachments that a chat downloads automatically, in bytes.
const (
	MaxSmallFile        = 8 << 20 // replaces MaxFetchedFile unless Policy.Archives
	MaxFetchedFile      = 64 << 20
	MaxFetchedPerAuthor = 1 << 30
)

// A Rank orders the files of a full store for eviction, lowest first. A file has the highest rank of its messages.
type Rank int

// The ranks of files.
const (
	Cached     Rank = iota // a copy that can be downloaded again; a lack of disk space evicts only these
	Fetched                // its message is kept, but the host has not opened it: see FileBudget
	Downloaded             // its message is kept, and the host has opened it
	OnlyCopy               // sent by a guest, or whispered and not opened yet
	HostsOwn
)

// An Attachment describes how the file of an Item came to a chat.
type Attachment struct {
	IsHosts    bool // the host has sent it
	IsGuests   bool // a guest of this chat has sent it
	IsUnopened bool // it was whispered to this chat, and its recipient has not opened it
	IsFetched  bool // it counts towards the FileBudget, because the host has not opened it

	IsEphemeral bool // see Item
}

// Rank returns the rank of an attachment.
func (p Policy) Rank(a Attachment) Rank {
	switch {
	case a.IsHosts:
		return HostsOwn
	case a.IsGuests, a.IsUnopened:
		return OnlyCopy
	case !p.Archives() || a.IsEphemeral:
		return Cached
	case a.IsFetched:
		return Fetched
	}
	return Downloaded
}

// A FileBudget limits the files of rank Fetched. Anybody can invent authors, so it has a total as well as a quota
// per author. The zero value is an unused budget.
type FileBudget struct {
	total    int64
	byAuthor map[string]int64
}

// Fits reports whether a further file may be downloaded. The total is limited to half of capacity, which is the
// number of bytes that the store may hold, and to what then remains of the spare bytes on the disk.
func (b *FileBudget) Fits(author string, size, capacity, spare int64) bool {
	isWithinQuota := size <= MaxFetchedFile && b.byAuthor[author]+size <= MaxFetchedPerAuthor
	return isWithinQuota && b.total+size <= min(capacity/2, spare-size)
}

// Charge counts a file that uses space.
func (b *FileBudget) Charge(author string, size int64) {
	if b.byAuthor == nil {
		b.byAuthor = map[string]int64{}
	}
	b.byAuthor[author] += size
	b.total += size
}
