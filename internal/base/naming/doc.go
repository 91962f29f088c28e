// Package naming defines the prefixes of the names that the library gives its own services and groups,
// the syntax of service names, and the response to a call that the roster's rules deny. They are part of
// the protocols, so none of them can change.
package naming
