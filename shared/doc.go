// Package shared provides replicated key-value stores, called shared maps. Every member holds a full
// copy, so reads are local, and any member can write at any time. Typical uses are the players in a
// lobby, device settings, and the latest reading of each sensor.
//
//	// Set Discard if the program does not read events: unread ones would stall the node.
//	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
//	...
//	defer node.Shutdown(ctx)
//	m, err := service.Of(node)
//	...
//	lobby, err := shared.Open(ctx, m, "lobby", shared.Options{})
//	...
//	err = lobby.Set(ctx, "ann", []byte("ready"), shared.Bound())
//	for c, err := range lobby.Watch(ctx, "") {
//		...
//	}
//
// # Consistency
//
// [Open] returns once the map has synchronized with the other members. Maps are eventually
// consistent: connected members converge, even after a network partition, and the last write to each
// key wins. A write always wins over the values that its writer had seen. Otherwise, the two writers'
// own clocks decide, so a wrong clock can reorder only the writes of keys that its host writes. It
// cannot make an entry expire early on other members. A member repeats its write when it finds an
// older value with a later timestamp, such as its own from before a reboot. Watchers see that as a
// change to the same value. docs/guide/shared.md describes the effects of wrong clocks.
//
// Each member measures an entry's time to live (TTL) from the moment it receives the entry.
// However, if a persistent replica restarts with a wrong clock, its stored entries may expire too
// early or too late: see [Options].
//
// # Permissions
//
// With a roster, a member accepts an entry only if the sending peer has the "write" permission for the
// entry's key, or the "keep" permission for the map. The "keep" permission lets a member pass on
// entries that others wrote. For entries to remain available after their writers have left, at least
// one member needs that permission.
//
// A member with the "keep" permission is called a keeper. Without a keeper, "zyre map get", "set"
// and "del" fail unless a member that may write the key is online. "zyre map ls" and "watch" wait
// 2 s for a keeper, and then merge the writers' copies. Keepers also supply the time in
// Entry.Time. Without one, each writer uses its own clock.
//
// A member with only the "write" permission cannot change keys outside its permission, but a
// malicious one can still:
//
//   - Fill the map to its limits, or evict the tombstones (deletion records) of other keys.
//   - Forge the writer ID and timestamp of its own entries. To know who wrote an entry, do not rely
//     on Entry.By: use a {name} rule, which requires the writer's name in the key.
//   - Stall Open, "zyre map ls" and "zyre map watch" by not responding. If a keeper is online, Open
//     waits at most 10 s.
//   - Craft collisions in the hashes that members use to compare their copies, which delays the
//     repair of a missing entry.
//
// # Limitations
//
// There are no locks or atomic read-modify-write operations such as counters. If two members write the
// same key concurrently, both calls succeed and one value is lost. [Change.Overruled] reports the loss
// to its writer. For mutual exclusion, use package lease. Keep counters in the lease's record, because
// a new holder's copy of a map can be stale.
//
// The members' copies can differ while messages are in flight. A deleted key can reappear if a member
// stays offline while 100,000 other keys are deleted.
//
// # Persistence
//
// If the file in Options.File is moved, removed or truncated, the member writes it again. [Open]
// fails if the file is in use or is not a map file, but recovers a damaged file. A slow disk blocks
// only the writer, not readers or the node.
//
// With Options.FlushInterval, a replica also writes when it exits cleanly, and when 16 MiB of
// changes are pending. "make bench-wear" measures the reduction in disk writes on ext4, excluding
// write amplification inside an SD card.
package shared
