package zyre

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/diagnosis/mismatch"
	"github.com/zyremesh/go-zyre/link"
)

func TestAdviceFitsARoster(t *testing.T) {
	for _, tt := range []struct {
		cause    error
		noted    mismatch.Kind
		severity Severity
		advice   string
	}{
		{errUnlisted, mismatch.Unlisted, Problem, "invite it"},
		{&link.PeerError{Reason: "400"}, mismatch.Refused, Problem, "was removed"},
		{errUnlisted, mismatch.TheirPassphrase, Remark, "An invitation in progress"},
	} {
		r := healthy()
		r.setup = mismatch.Setup{Secure: true, Roster: true}
		p := discoveredPeer(stateUnreachable)
		p.fail(tt.cause)
		r.Peers = append(r.Peers, p)
		r.Troubles = []Trouble{{Peer: p.ID, Text: string(tt.noted)}}
		r.addFindings()
		if len(r.Findings) != 1 {
			t.Fatalf("%s: the findings are %+v", tt.noted, r.Findings)
		}
		f := r.Findings[0]
		if f.Code != findUnauthorized || f.Severity != tt.severity || !strings.Contains(f.Advice, tt.advice) || strings.Contains(f.Advice, "keyring") {
			t.Errorf("%s: the finding is %+v", tt.noted, f)
		}
	}
}

func TestNodesOfAMemberMayShareItsName(t *testing.T) {
	r := healthy()
	r.Name = "gw"
	r.Peers[0].Name = "gw"
	r.Peers[0].Member = "gw"
	r.addFindings()
	if len(r.Findings) > 0 {
		t.Errorf("the findings are %+v", r.Findings)
	}
}
