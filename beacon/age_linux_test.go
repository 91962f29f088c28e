package beacon

import (
	"net"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestADatagramHasItsAge(t *testing.T) {
	ear := newEar()
	b := open(t, freePort(t), ear)
	b.Send([]byte("now"))
	p := ear.expect(t, "now")
	if age := p.Age; age <= 0 || age > waitTimeout {
		t.Errorf("the age is %v", age)
	}
}

func TestAgeAfterAJumpOfTheClock(t *testing.T) {
	conn := check.Must(net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}))
	defer conn.Close()
	requestTimestamps(conn)
	check.Must(conn.WriteTo([]byte{1}, conn.LocalAddr()))
	oob := make([]byte, timestampSpace())
	_, size, _, _, err := conn.ReadMsgUDP(make([]byte, 1), oob)
	check.NoError(t, err)
	for _, jump := range []time.Duration{time.Hour, -time.Hour} {
		age, rest := cutAge(oob[:size], time.Now().Add(jump))
		check.Equal(t, "the age", age.Round(2*waitTimeout), time.Hour)
		check.Equal(t, "the bytes of other control messages", len(rest), 0)
	}
	age, _ := cutAge(nil, time.Now())
	check.Equal(t, "the age without a timestamp", age, 0)
}
