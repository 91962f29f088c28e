package retention

// Limits of the room attachments that a chat downloads automatically, in bytes.
const (
	MaxFetchedFile      = 64 << 20
	MaxFetchedPerAuthor = 1 << 30
)

// A Rank orders the files of a full store for eviction, lowest first. A file has the highest rank of its messages.
type Rank int

// The ranks of files.
const (
	Cached     Rank = iota // a copy that can be downloaded again; a lack of disk space evicts only these
	Fetched                // downloaded automatically, because its message is kept
	Downloaded             // downloaded on request, and its message is kept
	OnlyCopy               // sent by a guest, or whispered and not opened yet
	HostsOwn
)

// An Attachment describes how the file of an Item came to a chat.
type Attachment struct {
	IsHosts    bool // the host has sent it
	IsGuests   bool // a guest of this chat has sent it
	IsUnopened bool // it was whispered to this chat, and its recipient has not opened it
	IsFetched  bool // it was downloaded within a FileBudget, and the host has not opened it
}

// Rank returns the rank of an item's attachment.
func (p Policy) Rank(it Item, a Attachment) Rank {
	switch {
	case a.IsHosts:
		return HostsOwn
	case a.IsGuests, a.IsUnopened:
		return OnlyCopy
	case !p.Archives() || it.IsEphemeral:
		return Cached
	case a.IsFetched:
		return Fetched
	}
	return Downloaded
}

// A FileBudget limits the attachments that a chat downloads automatically. Anybody can invent authors, so it has
// a total as well as a quota per author.
type FileBudget struct {
	space    int64
	total    int64
	byAuthor map[string]int64
}

// NewFileBudget returns a budget that uses at most half of space, which is the number of bytes that the store
// may hold.
func NewFileBudget(space int64) *FileBudget {
	return &FileBudget{space: space, byAuthor: map[string]int64{}}
}

// Fits reports whether a further file may be downloaded.
func (b *FileBudget) Fits(author string, size int64) bool {
	return size <= MaxFetchedFile && b.byAuthor[author]+size <= MaxFetchedPerAuthor && b.total+size <= b.space/2
}

// Charge counts a file that is stored, or is about to be.
func (b *FileBudget) Charge(author string, size int64) {
	b.byAuthor[author] += size
	b.total += size
}
