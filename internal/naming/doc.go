// Package naming defines the prefixes of the names that the library gives its own services and
// groups. They are part of the protocols, so none of them can change.
//
// Package namecache lets a decoder return a name that it has seen before without an allocation.
package naming
