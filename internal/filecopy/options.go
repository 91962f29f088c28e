package filecopy

import "github.com/zyremesh/go-zyre/curve"

// TakeAttachments changes opt, a *content.Options, for a chat. Its inbox then takes what Publish
// sends to a group, whatever the rules of a roster say. Package content sets the function.
var TakeAttachments func(opt any)

// ServeOnly changes opt, a *content.Options, so that a secure node gives its files only to the
// keys that admits accepts. Package content sets the function.
var ServeOnly func(opt any, admits func(curve.Key) bool)

// Overwrite changes opt, a *content.Options, so that a sender also replaces and deletes those of
// its files that were changed in the inbox. Package content sets the function.
var Overwrite func(opt any)
