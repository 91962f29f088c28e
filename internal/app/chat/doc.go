// Package chat is the application behind zyre chat. A Session reads the user's lines, runs the slash
// commands, saves and offers files, and reports what happens in the mesh.
//
// The other parts of the application are in subpackages: talk is the protocol and its storage, ui draws
// on the terminal, and web serves the page for guests.
package chat
