// Package demo implements "zyre demo" and zyre-demo: it runs a small mesh on loopback, and narrates what happens.
package demo
