// Package logline supports the commands that send a user's text to the log collectors, "zyre log
// write" and "zyre pipe". It parses levels, and flushes a reporter before its node closes.
package logline
