// Package zre is part of zyre: it implements the wire format of ZRE version 2, the protocol of Zyre.
// It defines the messages that nodes exchange over TCP and the beacons they broadcast by UDP (RFC 36,
// "TCP Protocol Grammar" and "Node Discovery and Presence"; RFC 43 for the secure beacon). It only
// encodes and decodes, and uses no sockets, clocks or locks.
//
// Numbers are unsigned and big-endian. Text comes in two sizes:
//
//	string     length:1  bytes
//	longstr    length:4  bytes
//	strings    count:4   longstr...
//	hash       count:4   (string longstr)...     "packed headers"
//
// A message is a ZeroMQ message whose first frame is the header frame. WHISPER
// and SHOUT carry their content in the frames after it; other messages have
// none.
//
//	offset  0            2     3           4          6
//	        signature:2  id:1  version:1   sequence:2  body
//	        AA A1              02
//
//	 1 HELLO    endpoint:string groups:strings status:1 name:string headers:hash
//	 2 WHISPER
//	 3 SHOUT    group:string
//	 4 JOIN     group:string status:1
//	 5 LEAVE    group:string status:1
//	 6 PING
//	 7 PING-OK
//	 8 ELECT    group:string challenger:string
//	 9 LEADER   group:string leader:string
//	10 GOODBYE
//
// Messages 8 to 10 are not in RFC 36; the C implementation has them.
//
// A beacon is one datagram of 22 bytes, or of 54 when it carries the sender's
// CURVE key:
//
//	offset  0         3          4        20      22
//	        5A 52 45  version:1  uuid:16  port:2  key:32
//	        "ZRE"     01 or 03                    version 03 only
//
// Encoding appends to a slice and cannot fail: Validate checks a message once, when the application
// passes it in. Decoding checks everything, allocates no more than a small multiple of the bytes it
// is given, and returns only valid values. Bytes after the last field of a frame are ignored, so
// that a later version of a message may grow.
//
// A text field is a byte string. It need not be UTF-8 and may contain NUL; a C node reads it only
// up to its first NUL.
package zre
