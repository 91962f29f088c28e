// Package outfile keeps a command's output, such as an export or a report, from replacing a file of
// docs/reference/stored-data.md.
//
// A command calls [Check] for each output before it starts its work. Stores are recognized by their content,
// so their names do not matter. Files without a recognizable format, such as locks and attachments, are
// recognized by their place: next to a store, or in one of the program's directories.
package outfile
