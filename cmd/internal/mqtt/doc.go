// Package mqtt connects the topics, shared maps and presence of a mesh to an MQTT 5 broker. It
// implements "zyre mqtt". The rules are in package engine; this package performs the I/O.
//
// Package mqttcmd defines the command "mqtt", which bridges a mesh to an MQTT broker.
package mqtt
