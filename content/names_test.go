package content

import (
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestOnlyAPeerOnThisHostHasALoopbackServer(t *testing.T) {
	const remote = "tcp://10.0.0.2:5"
	own := []string{"tcp://10.0.0.1:4"}
	for _, c := range []struct{ reached, announced, want string }{
		{remote, "tcp://127.0.0.1:9", "tcp://10.0.0.2:9"},
		{remote, "tcp://[::]:9", "tcp://10.0.0.2:9"},
		{remote, "tcp://localhost:9", "tcp://10.0.0.2:9"},
		{remote, "tcp://*:9", "tcp://10.0.0.2:9"},
		{remote, "tcp://files.example:9", "tcp://files.example:9"},
		{"tcp://127.0.0.1:5", "tcp://127.0.0.1:9", "tcp://127.0.0.1:9"},
		{"tcp://10.0.0.1:5", "tcp://127.0.0.1:9", "tcp://127.0.0.1:9"},
		{"", "tcp://127.0.0.1:9", ""},
	} {
		for _, p := range []zyre.Peer{
			{Endpoint: c.reached, Groups: []string{Prefix + c.announced}},
			{Endpoint: c.reached, Headers: map[string]string{Header: c.announced}},
		} {
			if got := serverOf(&p, Prefix, own); got != c.want {
				t.Errorf("%s of a peer at %q is dialed at %q, want %q", c.announced, c.reached, got, c.want)
			}
		}
	}
}
