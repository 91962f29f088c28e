//go:build unix

package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const linkRefusal = "a received link is not followed"

// receiveLink puts a link into an inbox, as if a peer had sent it.
func receiveLink(t *testing.T, inbox, name, target string) {
	hosttest.Symlink(t, target, inbox+"/"+name)
	receipts := check.Must(fileguard.Open(inbox, formats.Senders, nil))
	check.NoError(t, receipts.Put(fileguard.Receipt{Name: name, Sender: "ann", SHA256: fmt.Sprintf("%x", treeentry.LinkDigest(target))}))
	check.NoError(t, receipts.Close())
}

func TestNoPathOfACommandLeadsThroughAReceivedLink(t *testing.T) {
	inbox, private := t.TempDir(), t.TempDir()
	receiveLink(t, inbox, "tree/door", private)
	path := inbox + "/tree/door/file"
	t.Setenv("ZYRE_LOG_DB", path)
	wantRefusal := func(stdin string, args ...string) {
		_, stdout, stderr := clitest.Execute(t, stdin, args...)
		check.Equal(t, fmt.Sprint(args, " is refused in ", stdout, stderr), strings.Contains(stdout+stderr, linkRefusal), true)
	}
	wantRefusal("", "keyring", "allow", path, strings.Repeat("1", 40))
	wantRefusal("", "keyring", "revoke", path, "ann")
	wantRefusal("", "man", path)
	wantRefusal("", "lease", "show", "job", "--file", path)
	wantRefusal("", "log", "query")
	wantRefusal("", "log", "rotate", inbox+"/old.db")
	wantRefusal("", clitest.OnLoopback(clitest.Port(t), "inventory", "--keep", path)...)
	for _, request := range []string{`"map.keep","params":{"map":"m","file":%q}`, `"inbox","params":{"box":%q}`} {
		wantRefusal(fmt.Sprintf(`{"jsonrpc":"2.0","id":1,"method":`+request+"}\n", path), clitest.OnLoopback(clitest.Port(t), "pipe")...)
	}
	check.Equal(t, "the entries behind the link", len(check.Must(os.ReadDir(private))), 0)
}
