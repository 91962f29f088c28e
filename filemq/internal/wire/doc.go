// Package wire is part of filemq: it encodes and decodes FILEMQ messages, following the C
// implementation (filemq 2.0). It differs from RFC 35 in that path and filename are longstr, and
// only clients send HUGZ.
//
// # Messages
//
// Each message is one ZeroMQ frame. Numbers are big-endian.
//
//	offset  0            2     3
//	        signature:2  id:1  body
//	        AA A3
//
//	1   OHAI         client   protocol:string "FILEMQ" version:2 = 2
//	4   OHAI-OK      server
//	5   ICANHAZ      client   path:longstr options:hash cache:hash
//	6   ICANHAZ-OK   server
//	7   NOM          client   credit:8 sequence:8
//	8   CHEEZBURGER  server   sequence:8 operation:1 filename:longstr offset:8
//	                          eof:1 headers:hash chunk
//	9   HUGZ         client
//	10  HUGZ-OK      server
//	11  KTHXBAI      client
//	128 SRSLY        server   reason:string   access refused
//	129 RTFM         server   reason:string   message not allowed now
//
// A string has a one-byte length prefix, and a longstr or chunk has a four-byte one. A hash is a
// four-byte count, followed by that many pairs of a string and a longstr.
package wire
