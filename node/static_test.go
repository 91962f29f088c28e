package node

import (
	"errors"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

func targetAt(host string, port int) Target {
	return Target{Endpoint: zre.Endpoint{Host: host, Port: uint16(port)}}
}

func TestStaticTableHoldsEachEndpointOnceUpToItsLimit(t *testing.T) {
	var table staticTable
	for port := range maxStatics {
		table.add(targetAt("10.0.0.1", port+1))
	}
	if _, err := table.connect(0, targetAt("10.0.0.1", 1), nil); err != nil {
		t.Errorf("a known endpoint is refused: %v", err)
	}
	if _, err := table.connect(0, targetAt("10.0.0.2", 1), nil); !errors.Is(err, ErrTooLarge) {
		t.Errorf("an endpoint over the limit returns %v", err)
	}
}

func TestStaticTableDelaysANameThatMayLeadToAThirdPartyPeer(t *testing.T) {
	var table staticTable
	peers := []*peer{directPeer(1)}
	for to, want := range map[Target]time.Duration{targetAt("name", 7): resolveDelay, targetAt("name", 8): 0, targetAt("10.0.0.2", 7): 0} {
		if dialAt, _ := table.connect(0, to, peers); dialAt != mono.Time(want) {
			t.Errorf("%s is dialed at %s, want %s", to.Endpoint, dialAt, want)
		}
	}
}

func TestStaticEndpointBacksOffExponentially(t *testing.T) {
	s := newStaticEndpoint(targetAt("10.0.0.1", 7))
	rng := rand.New(rand.NewPCG(1, 2))
	longest := dialBackoff.First
	for failures := range 12 {
		longest = min(2*longest, staticBackoff.Max)
		s.backOff(0, rng)
		if wait := s.dialAt.Sub(0); wait < longest*3/4 || wait > longest {
			t.Errorf("after %d failures, it waits for %s, want a little less than %s", failures+1, wait, longest)
		}
	}
}

func TestStaticTableReleasesOnlyTheEndpointsOfOnePeer(t *testing.T) {
	var table staticTable
	p := directPeer(1)
	table.add(targetAt("name", 7)).peer = p
	table.add(targetAt("10.0.0.1", 7)).peer = p
	table.add(targetAt("other", 7)).peer = directPeer(2)
	if got := table.releaseNames(0, p); !slices.Equal(got, table[:1]) {
		t.Errorf("a failing connection releases %d endpoints, want only the host name", len(got))
	}
	if got := table.release(p); !slices.Equal(got, table[1:2]) {
		t.Errorf("an exit releases %d endpoints, want only the remaining address", len(got))
	}
}

func TestStaticTableFollowsTheAddressesOfAName(t *testing.T) {
	var table staticTable
	name := table.add(targetAt("name", 7))
	name.addrs.answered = netip.MustParseAddr("10.0.0.1")
	host := &localHost{port: 7, addrs: []netip.Prefix{netip.MustParsePrefix("10.0.0.9/24")}}
	for _, step := range []struct{ resolved, want []string }{
		{[]string{"10.0.0.1"}, nil},
		{[]string{"10.0.0.1", "10.0.0.2", "10.0.0.9", "2001:db8::1"}, []string{"10.0.0.1", "10.0.0.2"}},
		{[]string{"10.0.0.2", "10.0.0.3"}, []string{"10.0.0.2", "10.0.0.3"}},
	} {
		in := &Resolved{Host: "name"}
		for _, addr := range step.resolved {
			in.Addrs = append(in.Addrs, netip.MustParseAddr(addr))
		}
		for _, s := range table.resolved(in) {
			table.expand(s, host, new(Effects))
		}
		var got []string
		for _, s := range table[1:] {
			got = append(got, s.endpoint.Host)
		}
		if !slices.Equal(got, step.want) {
			t.Errorf("after %s: got the endpoints %q, want %q", in, got, step.want)
		}
	}
}

func TestStaticTableAttributesAnAnswerOnlyToAnEndpointThatHasSentHello(t *testing.T) {
	var table staticTable
	p := newPeer(zre.ID{1})
	table.add(targetAt("10.0.0.1", 7)).mailbox = &mailbox{}
	if table.answeredBy(p.key, nil) != nil {
		t.Error("the answer is attributed to an endpoint that is still being dialed")
	}
	greeted := table.add(targetAt("10.0.0.2", 7))
	greeted.mailbox = &mailbox{open: true}
	if table.answeredBy(p.key, nil) != greeted {
		t.Error("the answer is not attributed to the only endpoint that has sent HELLO")
	}
	p.key[0] = 1
	if table.answeredBy(p.key, nil) != nil {
		t.Error("the answer is attributed to an endpoint with another key")
	}
}
