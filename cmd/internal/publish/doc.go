// Package publish implements "zyre publish". A [Job] collects files, publishes them to the mesh or to one peer,
// and decides when all receivers have them or never will. cmd.go defines the flags and help.
//
// Its counterpart "zyre receive" is in package transfer, because the chat and the pipe receive files too.
// Package rollout reports the results.
package publish
