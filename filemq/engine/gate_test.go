package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/curve"
)

func TestAClientThatIsNotServedIsNeverBehind(t *testing.T) {
	s := NewServer(ServerConfig{})
	for _, name := range []string{"served", "outsider"} {
		s.clients = append(s.clients, &client{clientName: name, ready: true, greeting: true})
	}
	s.Options.MaySend = func(client string, _ curve.Key, _, _ string) bool { return client == "served" }
	if st := s.Stats(); st.Clients != 2 || st.Behind != 1 {
		t.Errorf("%d of %d clients are behind, want 1 of 2", st.Behind, st.Clients)
	}
}
