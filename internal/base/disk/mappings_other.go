//go:build !linux

package disk

import "os"

// TrackMappings returns Tracked. Other systems set the times when they write a page back, or have no change time.
func TrackMappings(*os.File, bool) Tracking { return Tracked }
