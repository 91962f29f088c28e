// Package filestore keeps published and received files in a directory. It is the only writer of an inbox, and of
// the destination of "zyre track". Package dirstore is its public face, and documents its guarantees.
//
// The rules of a sender reach the store as one argument, fileguard.Terms. The methods of filemq.Store impose none.
package filestore
