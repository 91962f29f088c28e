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
// key wins. Clocks need not be synchronized. A write always wins over the values that its writer had
// seen, and a wrong clock on another member cannot make an entry expire early.
//
// # Permissions
//
// With a roster, a member accepts an entry only if the sending peer has the "write" permission for the
// entry's key, or the "keep" permission for the map. The "keep" permission lets a member pass on
// entries that others wrote. For entries to remain available after their writers have left, at least
// one member needs that permission.
//
// # Limitations
//
// There are no locks or atomic read-modify-write operations such as counters. If two members write the
// same key concurrently, both calls succeed and one value is lost. [Change.Overruled] reports the loss
// to its writer. For mutual exclusion, use package lease.
//
// The members' copies can differ while messages are in flight. A deleted key can reappear if a member
// stays offline while 100,000 other keys are deleted.
package shared
