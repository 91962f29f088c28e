// Package chat is the application behind zyre chat. A Session reads the user's lines, runs the slash
// commands, saves and offers files, and reports what happens in the mesh.
//
// Package ui draws on the terminal, and package web serves the browser. The protocol and its storage are
// in internal/chat/talk.
//
// The files cmd*.go define the flags and help.
//
// The files desktop_*.go show notifications, and start the chat at login. They support macOS, Windows and
// the freedesktop.org specifications.
//
// Notifications contain text from peers, which must never become markup, a script or a command line.
package chat
