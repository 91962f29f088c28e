//go:build !darwin && !linux

package disk

import "os"

func (b *Batch) writeToDrive(file *os.File) error { return Flush(file) }
