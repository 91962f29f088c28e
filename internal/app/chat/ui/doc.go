// Package ui is the terminal interface of the chat. A Screen reads the user's lines, and a Display shows
// the conversation: in a full-screen window, above a prompt, as plain lines for scripts, or as JSON lines.
//
// Names and texts come from peers, so a Style escapes them before they reach the terminal.
package ui
