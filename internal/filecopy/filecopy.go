// Package filecopy lets the chat publish a copy of a file, and package content publish without a
// folder. It keeps both out of the public names.
package filecopy

import "context"

// NoFolder is a dirstore.Config.Dir that no folder can have. Such a store publishes the files of
// Link, and keeps up to MemoryBytes of delivered files in memory.
const NoFolder = "\x00"

// MemoryBytes bounds the copies in a store without a folder.
const MemoryBytes = 256 << 20

// Publish is like the method PublishTo of c, a *content.Content, but publishes the file as it is
// now. It copies the file to the outbox, so that later changes, renames and deletions reach
// nobody. ctx bounds the copying. The error matches filemq.ErrChanged if the file changes
// meanwhile, unless it grows as a log does. Package content sets the function.
var Publish func(ctx context.Context, c any, group, path, name string) error
