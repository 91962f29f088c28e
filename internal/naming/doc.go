// Package naming defines the prefixes of the names that the library gives its own services and groups,
// and the syntax of service names. They are part of the protocols, so none of them can change.
package naming
