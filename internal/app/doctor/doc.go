// Package doctor implements "zyre doctor". It extends the report of a node with what peers see,
// beacons on other ports and MTU probes, and prints the causes of connection problems with their
// remedies.
package doctor
