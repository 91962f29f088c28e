// Package curve implements CurveZMQ: keys and certificates, the handshake of the ZMTP 3 CURVE mechanism,
// and the encrypted records that follow it. It is compatible with libzmq and with CZMQ's certificate
// files. RFC 26 specifies CurveZMQ, RFC 25 its use in ZMTP, and RFC 32 the text encoding of keys.
//
// Most applications need only [Generate], [Load] and [Cert.Save] to manage their keys. To use a
// key, set it as zyre.Security.Cert.
//
// # Handshake
//
// Upper-case letters are public keys, and lower-case letters are secret keys. C and S are the long-term
// keys of the client and server, and C' and S' are their ephemeral keys for one connection. Box[x](a→B)
// is x, encrypted and authenticated with the secret key a for the public key B.
//
//	client                                   server
//	HELLO     C', Box[64 zeros](c'→S)   →
//	                                    ←    WELCOME   Box[S', cookie](s→C')
//	INITIATE  cookie, Box[C, vouch,     →
//	          metadata](c'→S')
//	                                    ←    READY     Box[metadata](s'→C')
//	MESSAGE   Box[flags, data](c'→S')   ↔    MESSAGE   Box[flags, data](s'→C')
//
// The vouch, Box[C', S](c→S'), authenticates the client, and WELCOME authenticates the server. The
// caller of [Server.Initiate] decides which clients may connect.
//
// [Client], [Server] and [Session] perform no I/O: they accept and return commands as bytes, and the
// source of randomness is an argument. All operating system calls are in system.go.
//
// # Secrets
//
// Printing or logging a [Cert] shows only its public key. The handshake wipes keys that it no longer
// needs, but cannot wipe copies on goroutine stacks.
package curve
