// Package photo creates thumbnails, and removes location data from photos without re-encoding them.
//
// All input is untrusted. The work and memory that one file can cause are limited before allocation.
package photo
