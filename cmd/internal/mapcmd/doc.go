// Package mapcmd defines the command "map" and its subcommands.
//
// Package mapclient reads, writes and watches a shared map through the services of its members,
// without replicating it. It implements "zyre map".
package mapcmd
