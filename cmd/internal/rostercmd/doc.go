// Package rostercmd defines the command "roster" and its subcommands.
//
// Package keycmd defines the commands "keygen" and "keyring".
package rostercmd
