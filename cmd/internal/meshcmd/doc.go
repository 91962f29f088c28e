// Package meshcmd defines the basic commands of a mesh: "peers", "listen", "ping", "whisper" and "shout";
// "pub" and "sub" for topics; and "gossip", which runs and inspects a discovery hub.
package meshcmd
