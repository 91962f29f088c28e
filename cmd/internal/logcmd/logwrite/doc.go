// Package logwrite defines the command "log write", and what it shares with "zyre pipe": parsing levels,
// and flushing a reporter before its node closes. It is separate from package logcmd because it needs no
// database, so that zyre-device can include it.
package logwrite
