// Package budget divides a node's memory and connections among its peers. One key can run any
// number of nodes, so everything is counted for a fairshare.Owner instead of a node ID.
//
// [Dials] limits how many dials run concurrently, and starts the waiting ones in order.
package budget
