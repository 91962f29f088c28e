// Package rostercmd defines the commands that secure a mesh: "roster" and its subcommands, "keygen" and
// "keyring".
package rostercmd
