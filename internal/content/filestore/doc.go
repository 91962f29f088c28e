// Package filestore keeps published and received files in a directory. It is the only writer of an inbox, and of
// the destination of "zyre track". Package dirstore is its public face, and documents its guarantees.
//
// For the methods that concern directories, ctx may contain their owner: see disk.WithOwnerMode.
package filestore
