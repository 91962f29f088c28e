// Package mqtt connects the topics, shared maps and presence of a mesh to an MQTT 5 broker. It
// implements "zyre mqtt". The rules are in package engine; this package performs the I/O.
package mqtt
