// Package natshub runs the embedded NATS server of "zyre bridge --hub". It reloads the
// configuration on SIGHUP, warns about missing authentication, and keeps passwords out of errors
// and logs.
//
// # Configuration file
//
// When the hub reloads its configuration file, clients stay connected unless their user was removed
// or their password has changed. If the file is invalid or a change needs a restart, the hub
// reports that and keeps the old configuration. On Windows, restart the hub instead. A bridge
// without --hub ignores SIGHUP, unless it runs in a terminal.
//
// The hub warns about anonymous logins and empty passwords. Its configuration errors show the file
// and line, but never a value, which might be a password. Configuration files may use UTF-16 or a
// byte-order mark, but certificates must be plain PEM.
package natshub
