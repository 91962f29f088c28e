// Package ui is the terminal interface of the chat. A Screen reads the user's lines, and a Display shows
// the conversation: in a full-screen window, above a prompt, as plain lines for scripts, or as JSON lines.
//
// Names and texts come from peers, so a Style escapes them before they reach the terminal.
//
// # Names
//
// In "~laptop (✓ann)", the authenticated member ann is using the unauthenticated name laptop. When
// two names look alike, the start of each user's ID is added, as in "ann 3F2A1B". A name is quoted
// if it could be mistaken for the chat's own output, and invisible characters are escaped.
//
// # Full-screen and line modes
//
// Messages are marked as read when the user sends a line, changes rooms, quits, or switches to
// another window. The sidebar needs a terminal of at least 64 columns. After the chat exits, the
// last 15 rows stay on the screen. The bell rings, at most once a second, for a whisper or a
// mention of the user's name.
//
// With --lines, the chat starts by printing the unread messages and the 20 before them. In either
// mode, it shows the last day's whispers on startup, and any that are unread or queued. /search
// finds older ones.
package ui
