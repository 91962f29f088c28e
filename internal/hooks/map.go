package hooks

// Map contains the hooks of a shared.Map.
type Map struct {
	// Holders returns the number of other members from which a later member would accept an entry
	// for key. If it is zero, the entry is lost when its writer leaves.
	Holders func(key string) int
	// HasUnshared reports whether a write was made without another replica, and none has fetched it since.
	// Bound and expired entries do not count. It can be called after Close.
	HasUnshared func() bool
}
