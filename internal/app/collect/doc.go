// Package collect implements the storage of "zyre log collect". It adds rotation, retention,
// batching and records of pauses to a log store, and queries nodes for the services and shared maps
// on the live page.
package collect
