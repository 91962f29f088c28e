// Package chat is the application behind zyre chat. A Session reads the user's lines, runs the slash
// commands, saves and offers files, and reports what happens in the mesh.
//
// The other parts of the application are in subpackages: talk is the protocol and its storage, ui draws
// on the terminal, web serves the browser, and desktop provides notifications and login items.
package chat
