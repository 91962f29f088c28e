// Package letterscmd defines the commands for store-and-forward messages: "post", "inbox" and
// "letters".
//
// Package postbox contains what "zyre post", "zyre inbox" and "zyre pipe" have in common: finding and
// locking the file of a letters.Box, parsing receivers, and counting failed attempts.
package letterscmd
