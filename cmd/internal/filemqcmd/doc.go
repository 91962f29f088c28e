// Package filemqcmd implements "zyre filemq", a FILEMQ server and client that need no mesh.
package filemqcmd
