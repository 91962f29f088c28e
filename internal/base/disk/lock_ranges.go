package disk

// A rangeLocker locks the first byte of an open file, by the rules of Windows: an exclusive lock keeps
// other programs from reading that byte, and a shared lock keeps everyone from writing it, even its holder.
// Any lock keeps others from getting an exclusive one.
type rangeLocker interface {
	lock(exclusive bool) error
	unlock() error
}

// downgrade replaces an exclusive lock with a shared one, without a moment in which the file is unlocked.
// One handle may hold both, and unlocking then removes the exclusive one. After an error, that one remains.
func downgrade(file rangeLocker) error {
	if err := file.lock(false); err != nil {
		return err
	}
	return file.unlock()
}
