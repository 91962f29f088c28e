// Package logwrite supports the commands that send a user's text to the log collectors, "zyre log
// write" and "zyre pipe". It parses levels, and flushes a reporter before its node closes.
//
// Package logwritecmd defines the command "log write". It is separate from package logcmd because
// it needs no database, so that zyre-device can include it.
package logwrite
