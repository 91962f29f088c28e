// Package transfer implements "zyre receive", and contains what the applications that transfer files have in
// common: printing events and progress, accepting offers, the patterns of --exclude, and the receipts of a mirror.
package transfer
