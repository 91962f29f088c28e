// Package engine is part of bridge: it decides which shouts to forward between the mesh of one site
// and the other sites, so that each arrives once although several bridges receive it. It does no I/O:
// the driver passes it the messages of both sides, and performs its Effects.
//
// Every bridge of a site buffers each shout until it sees that the shout was forwarded. A local
// shout is confirmed when it comes back from the server, and a shout from another site when its
// mark is received in the mesh. One bridge is active, and its successor forwards whatever it leaves
// behind.
package engine
