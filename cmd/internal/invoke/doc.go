// Package invoke makes the calls of "zyre call". It checks permissions, waits until a suitable
// instance of the service has been discovered, and collects answers. Printing is left to the command.
package invoke
