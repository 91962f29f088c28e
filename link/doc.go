// Package link is part of zyre: it carries ZMTP messages over TCP. It listens, dials, performs the
// handshake, and then sends and receives multipart messages, as libzmq's sockets do on the wire. It
// is independent of ZRE.
//
// It speaks ZMTP 3.0, and understands 3.1. DEALER and ROUTER without encryption also connect to
// peers that speak ZMTP 2.0, such as NetMQ 4.0.0. Dial first tries ZMTP 3, and reconnects with ZMTP
// 2.0 if the peer is older. A Listener sends the parts specific to ZMTP 3 only after the peer has
// announced its version.
//
// zmq4.Open performs the handshake of ZMTP 3, on a connection that checks every length first. This
// package encodes and decodes the frames that follow:
//
//	flags (1)  size (1, or 8 when flags has LONG)  body
//
//	0x01 MORE     another frame of the same message follows
//	0x02 LONG     the size field has 8 bytes, big-endian
//	0x04 COMMAND  not part of a message; never with MORE
//
// A message is delivered whole or not at all. PING is answered and never
// delivered; a SUBSCRIBE or CANCEL command is delivered in its ZMTP 3.0 form,
// a one-frame message that begins with 01 or 00.
//
// With Config.Curve, two ends that both support it encrypt this stream of frames in
// records (docs/protocols/records.md), and an observer sees only their sizes. With other
// peers, each frame is encrypted in a MESSAGE of standard CURVE, which is a frame
// without flags:
//
//	07 "MESSAGE"  number (8)  Box[flags (1)  body]
//
// An observer then sees the length of each frame. Conn.Cipher reports which of the two is
// used. NULL and CURVE never connect to each other.
//
// # Goroutines
//
// A Listener runs one goroutine that accepts connections, and one per handshake, up to
// Limits.HalfOpen. Dial runs one per endpoint that it tries, and waits for them before it returns.
// A started Conn has a reader goroutine. On Linux, idle connections have none, and share one
// polling goroutine per process. A Conn starts a writer goroutine for data that the caller of Flush
// could not write without blocking. A receiver can read the connection itself (Relief), and the
// sender of a large message can write it (LargeWrite).
//
// # Memory
//
// Buffers, and the state of reading and writing, come from pools when they are needed, and are
// returned immediately afterwards: an idle Conn holds none. Sizes in headers are checked against
// Limits before anything is allocated. A frame makes a Conn allocate at most four times the number
// of its bytes received so far, or 256 KiB. An incomplete record uses at most 65 KiB.
package link
