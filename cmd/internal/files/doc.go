// Package files implements "zyre publish". It collects files, publishes them to the mesh or to
// one peer, and decides when all receivers have them or never will.
//
// Package track implements "zyre track", which keeps a copy of a directory up to date. It runs an
// encrypted FILEMQ server and client on loopback, and never discards a copy that the user has
// modified.
//
// Package inventory implements "zyre inventory", which lists the files of every receiver.
//
// Package publishcmd defines the command "publish", its counterpart "receive", and "inventory".
//
// Package trackcmd defines the command "track".
//
// Package filemqcmd defines the command "filemq": a FILEMQ server and client that need no mesh.
package files
