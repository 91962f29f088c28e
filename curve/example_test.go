package curve_test

import (
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/curve"
)

// A node keeps its key pair in a file, for zyre.Security.Cert. Its peers get the public half, for
// zyre.Security.Allow.
func Example() {
	dir, err := os.MkdirTemp("", "keys")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)
	cert, err := curve.Generate()
	if err != nil {
		log.Fatal(err)
	}
	err = errors.Join(cert.Save(filepath.Join(dir, "own")), cert.SavePublic(filepath.Join(dir, "for-peers")))
	if err != nil {
		log.Fatal(err)
	}

	for _, name := range []string{"own", "for-peers"} {
		loaded, err := curve.Load(filepath.Join(dir, name))
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%s: same key %v, secret %v\n", name, loaded.PublicKey() == cert.PublicKey(), loaded.HasSecret())
	}
	// Output:
	// own: same key true, secret true
	// for-peers: same key true, secret false
}
