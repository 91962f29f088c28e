// Package shared keeps maps that all their members hold whole, read without waiting, and
// write at any time: the players in a lobby, the settings of some devices, the last
// reading of each sensor.
//
//	node, err := zyre.Start(ctx, zyre.Config{Discard: true}) // this program reads no events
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
// Open returns when the map has what the other members have. Members that hear each other
// end with the same content, also after the network was split: for each key the last
// write wins. Clocks may be wrong; a write always wins over what its writer had seen, and
// the clock of another member ends no TTL.
//
// # Rules
//
// On a node with a roster, a member takes an entry only from a peer that may write its key, or
// may keep the map. So a map that has to outlive its writers needs a member that may keep it.
//
// # What a map cannot do
//
// There are no locks, and no counters made by reading and writing: two members that write
// one key at the same time both succeed, and one of the writes is lost. Its writer is told
// by Change.Overruled. For something that only one node may do, use package lease.
//
// Two members may differ while messages are under way. A key that was deleted long ago may
// return if 100 000 others were deleted since, and a member was away all that time.
package shared
