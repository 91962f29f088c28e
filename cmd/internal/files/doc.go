// Package files implements the commands that transfer files. The files cmd_*.go define their flags, help
// and output, and all of "zyre filemq", a FILEMQ server and client that need no mesh.
//
// "zyre publish" (publish_*.go) collects files, publishes them to the mesh or to one peer, and decides
// when all receivers have them or never will. Its counterpart "zyre receive" is in package transfer,
// because the chat and the pipe receive files too. Package rollout reports the results.
//
// "zyre track" (track_*.go) keeps a copy of a directory up to date. It runs an encrypted FILEMQ server
// and client on loopback, and never discards a copy that the user has modified.
//
// "zyre inventory" lists the files of every receiver.
package files
