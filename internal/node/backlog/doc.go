// Package backlog keeps the whispers and shouts of a session until the peer has acknowledged them.
//
// A Log stores each message as ZMTP frames, exactly as it is sent. The connection writes from that
// memory instead of making a copy of its own, so keeping a message doubles neither the memory of the
// queue nor the copying. The content of a large message is a Body, which the recipients of a shout share.
//
// Memory returns to a pool only through KeepLast and Trim, whose caller knows that the connection has
// written it. A Log that is abandoned or replayed is left to the garbage collector, because a closing
// connection may still read from it.
//
// Only GetBuffer and PutBuffer are safe for concurrent use.
package backlog
