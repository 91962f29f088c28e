// Package mapclient reads, writes and watches a shared map through the services of its members,
// without replicating it. It implements "zyre map".
//
// # Choosing a member
//
// A command sends its request to one member, and tries another if that one does not respond. If the
// members are still loading the map, the command waits. If there is no member, it fails, except for
// "zyre map watch", which waits for one.
package mapclient
