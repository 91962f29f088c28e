// Package childtest tests how the commands supervise their child processes. It has only tests.
package childtest
