// Package swarm is part of content: it decides which peer sends which piece when several peers
// download a file concurrently. It does no I/O: package content/internal/pieces manages the connections.
//
// # Distribution
//
// The publisher sends each piece to one peer, and every other peer sends it to at most two. Later
// requests are redirected to those peers, which are called holders. Each piece thus spreads along a
// tree: the publisher uploads the file once, and no other peer uploads more than two copies. A
// request for a piece that the peer is still waiting for is answered when it arrives.
//
// All receivers request the pieces in nearly the order of the file. Each therefore learns the holders
// of a piece soon after the publisher has begun to send it, and the piece spreads while the
// publisher sends the next ones. A receiver shuffles each group of eight pieces, so that the trees
// differ, and asks the holder at which it has the fewest requests. It keeps three requests
// outstanding at each source, or up to 16 if latency requires it, so that few pieces wait for a slow
// or frozen receiver. If the round trip to the publisher takes 50 ms or more, the whole order is
// random, and the window is at least Pending.
//
// If the data from other peers almost stops, the receiver asks the publisher for a second copy of
// one piece, and asks for more as long as these copies arrive much faster than the other pieces.
// The publisher redirects that request if the piece already has two holders. Holders with the same
// key, or the same address in an unencrypted mesh, count as one, unless the receiver shares it. If pieces
// are still late 150 s after the first such redirect, the receiver requests its copies
// unconditionally, so it can always fall back to the publisher.
//
// A receiver reports holders that have timed out, are unreachable or send corrupt data, and is not
// redirected to them again. It dials them once more when it loses its last publisher.
//
// After the publisher has left, the receivers request missing pieces from each other. The download
// completes as long as the publisher has sent each piece once and its holders stay online.
//
// # Messages
//
// Each message is one ZeroMQ frame, exchanged between a DEALER that wants a file and a ROUTER that
// may have it. Each connection is for one file. Numbers are big-endian.
//
//	offset  0            2     3
//	        signature:2  id:1  body
//	        AA A8
//
//	1   WANT       version:1 = 1  digests:1  port:2  sha256:32  name:longstr
//	2   ASK        piece:4  need:1
//	3   THERE      bytes:8
//	4   WITHOUT    holder
//	5   LOOK
//	6   RANGES     piece:4  need:1  start:4  end:4 …
//	7   CUT
//	16  DIGESTS    sha256:32 …
//	17  PIECE      piece:4  offset:4  data
//	18  ELSEWHERE  piece:4  holder …
//	19  NO         piece:4  reason
//	20  HAS        set
//	21  PEERS      holder …
//	22  CHUNKS     size:varint  digest:6 …
//	23  PACKED     data
//
// WANT is the first message. Its port is the port on which the receiver itself serves pieces, or 0
// if others must not be redirected to it, as for a leaf. If digests is 1, the reply is DIGESTS, with
// the digests of all pieces in order. If the file's digest is not known yet, WANT may carry its early
// id in place of the sha256. PEERS lists up to 16 other receivers: it is sent in reply to WANT, and
// to introduce the new receiver to the others.
//
// The reply to ASK is a series of PIECE messages with contiguous ascending offsets, an ELSEWHERE
// with one or two holders, or NO. need is 1 to request the second copy, and 2 to request a copy
// unconditionally. WITHOUT reports a holder that the receiver does not want to be redirected to
// again. THERE reports to the publisher how many bytes have arrived from all sources. In a NO for
// the whole file, piece is FFFFFFFF.
//
// The reply to LOOK is HAS, with one bit per piece, starting at the lowest bit of the first byte.
// Any further bits are ignored.
//
// A holder is port:2 address:16 key:32, with IPv4 addresses mapped to IPv6, and a zero key without
// CURVE. A longstr has a four-byte length prefix. data, reason, set and lists extend to the end of
// the frame.
//
// RANGES is an ASK for up to 256 ascending ranges of a piece, and the PIECE replies contain exactly those.
// A publisher answers CUT with CHUNKS, which lists the chunks of the whole file as computed by
// package content/internal/pieces. Both ends announce that method with the ZMTP identity "gear".
// PACKED is a PIECE or CHUNKS frame of up to 257 KiB, compressed with zstd.
//
// The piece size is the smallest power of two from 256 KiB to 4 MiB that divides the file into at
// most 16,384 pieces, or 4 MiB if there is none.
package swarm
