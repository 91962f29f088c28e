// Package filecopy lets the chat publish a copy of a file, without adding to the public names of
// package content.
package filecopy

import "context"

// Publish is like the method PublishTo of c, a *content.Content, but publishes the file as it is
// now. It copies the file to the outbox, so that later changes, renames and deletions reach
// nobody. ctx bounds the copying. The error matches filemq.ErrChanged if the file changes
// meanwhile, unless it grows as a log does. Package content sets the function.
var Publish func(ctx context.Context, c any, group, path, name string) error
