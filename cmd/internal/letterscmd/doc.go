// Package letterscmd defines the commands for store-and-forward messages: "post", "inbox" and
// "letters".
//
// The files box_*.go contain what they share with "zyre pipe": finding and locking the file of a
// letters.Box, parsing receivers, and counting failed attempts.
package letterscmd
