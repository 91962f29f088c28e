// Package keymemo lets a test program derive the key of each passphrase only once. That derivation is slow on
// purpose, and tests start hundreds of nodes with a few passphrases. Other programs remember nothing.
package keymemo

import (
	"bytes"
	"sync"
)

var (
	mu   sync.Mutex
	keys map[string][]byte // guarded by mu; nil unless Enable was called
)

// Enable makes Derive remember passphrases and their keys until the process exits. It is only for a TestMain.
func Enable() {
	mu.Lock()
	defer mu.Unlock()
	keys = map[string][]byte{}
}

// Derive returns the result of derive, which must depend only on passphrase. The caller owns the result.
func Derive(passphrase string, derive func() []byte) []byte {
	mu.Lock()
	if keys == nil {
		mu.Unlock()
		return derive()
	}
	defer mu.Unlock() // Parallel tests wait for the first one that needs a key.
	if keys[passphrase] == nil {
		keys[passphrase] = derive()
	}
	return bytes.Clone(keys[passphrase])
}
