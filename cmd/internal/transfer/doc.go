// Package transfer contains what the applications that transfer files have in common: printing
// events and progress, accepting offers, and the receiver of "zyre receive".
package transfer
