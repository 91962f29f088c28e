// Package transfer implements "zyre receive", and contains what the applications that transfer files have in
// common: printing events and progress, accepting offers, and the patterns of --exclude.
package transfer
