// Package meshcmd defines the basic commands of a mesh: "peers", "listen", "ping", "whisper" and
// "shout".
//
// Package pubcmd implements the commands for topics: pub and sub.
//
// Package gossipcmd defines the command "gossip", which runs and inspects a discovery hub.
package meshcmd
