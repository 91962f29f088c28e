// Package restarts tests that the commands which pass messages on lose none of those that they have acknowledged,
// when they are restarted under traffic. It has only tests; -restarts sets their length.
package restarts
