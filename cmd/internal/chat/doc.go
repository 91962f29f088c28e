// Package chat is the application behind zyre chat. A Session reads the user's lines, runs the slash
// commands, saves and offers files, and reports what happens in the mesh.
//
// The other parts of the application are in subpackages: talk is the protocol and its storage, ui draws
// on the terminal, web serves the browser, and desktop provides notifications and login items.
//
// Package chatcmd provides the flags and help of zyre chat. The application is in cmd/internal/chat.
//
// Package desktop shows the chat's notifications, and starts the chat at login. It supports macOS, Windows
// and the freedesktop.org specifications.
//
// Notifications contain text from peers, which must never become markup, a script or a command line.
package chat
