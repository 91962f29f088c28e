package calls

import (
	"bytes"
	"crypto/sha256"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

const (
	keyTTL  = 10 * time.Minute // as long as an instance remembers a key
	maxKeys = 10_000
)

// keys remembers where calls with an idempotency key were sent, so that retries go to the same
// place.
type keys[Place any] struct {
	latest map[keyName]*keyUse[Place]
	queue  []*keyUse[Place] // the oldest first
}

type keyName struct{ endpoint, key string }

type keyUse[Place any] struct {
	name  keyName
	place Place
	at    mono.Time
}

func (k *keys[Place]) find(endpoint, key string) (place Place, known bool) {
	if use := k.latest[keyName{endpoint, key}]; use != nil {
		return use.place, true
	}
	return place, false
}

func (k *keys[Place]) add(now mono.Time, endpoint, key string, place Place) {
	if k.latest == nil {
		k.latest = map[keyName]*keyUse[Place]{}
	}
	use := &keyUse[Place]{keyName{endpoint, key}, place, now}
	k.latest[use.name] = use
	k.queue = append(k.queue, use)
	k.expire(now)
}

func (k *keys[Place]) expire(now mono.Time) {
	for len(k.queue) > 0 && (len(k.queue) > maxKeys || now.Sub(k.queue[0].at) >= keyTTL) {
		if oldest := k.queue[0]; k.latest[oldest.name] == oldest {
			delete(k.latest, oldest.name)
		}
		k.queue[0] = nil
		k.queue = k.queue[1:]
	}
}

// rendezvousChoice picks the candidate for a new key by rendezvous hashing, so that all bridges
// choose the same one.
func rendezvousChoice[T any](key string, candidates []T, name func(T) []byte) (best T) {
	var most []byte
	for _, c := range candidates {
		sum := sha256.Sum256(append([]byte(key), name(c)...))
		if bytes.Compare(sum[:], most) > 0 {
			best = c
			most = sum[:]
		}
	}
	return best
}
