// Package engine is part of bridge: it decides which shouts cross between the mesh of one site and
// the other sites, so that each arrives once although several bridges hear it. It does no I/O: the
// driver passes it the messages of both sides, and performs its Effects.
//
// Every bridge of a site holds each shout until it sees that it was handled: a shout of
// the mesh when it comes back from the server, a shout of another site when its mark is
// heard in the mesh. One bridge acts, and the next one finishes what it leaves.
package engine
