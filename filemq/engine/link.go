package engine

// Link identifies a connection. Numbers start at 1 and are never reused. The driver assigns them
// for a server, and the engine for a client.
type Link uint64
