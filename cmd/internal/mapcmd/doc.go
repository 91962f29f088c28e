// Package mapcmd defines the command "map" and its subcommands.
//
// A [Client] reads, writes and watches a shared map through the services of its members, without
// replicating it.
package mapcmd
