//go:build unix

package peerscmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/rostertest"
)

func TestACommandGetsTheIdentityOfADepartedPeer(t *testing.T) {
	members := rostertest.New(t, "", "s1 sensor indoor")
	port := clitest.Port(t)
	args := clitest.OnLoopback(port, "listen", "--roster", members.Dir(rostertest.Owner), "--on", "exit")
	listen := clitest.Start(t, nil, append(args, "--", "sh", "-c", `echo "$ZYRE_PEER_NAME is $ZYRE_PEER_MEMBER $ZYRE_PEER_ROLES $ZYRE_PEER_KEY"`)...)
	sensor, _ := clitest.StartListen(t, port, "cellar", "--roster", members.Dir("s1"))
	listen.Want("ENTER")
	sensor.Interrupt()
	listen.Want("cellar is s1 sensor,indoor " + members.Config("s1").Security.Cert.PublicKey().String())
}
