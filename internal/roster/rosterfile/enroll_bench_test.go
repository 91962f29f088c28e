package rosterfile

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// BenchmarkJoinAt5000Members measures what the inviter does with its directory for one device.
func BenchmarkJoinAt5000Members(b *testing.B) {
	const members = 5000
	keyOf := func(i int) curve.Key { return sha256.Sum256(fmt.Append(nil, i)) }
	d := Dir(b.TempDir())
	check.NoError(b, d.Init("office"))
	in := check.Must(d.OpenInvitation(sensors(MaxMembers-1), 1, noon))
	check.Must(d.Change(func(c *Content) error {
		for i := range members {
			in.Devices = append(in.Devices, Device{Key: keyOf(i), Name: fmt.Sprint("s-SN", i)})
			c.Members = append(c.Members, access.Member{Key: keyOf(i), Name: in.Devices[i].Name, Roles: in.Roles})
		}
		return c.SetRules("office * *\nsensor write readings/{name}/*, topic:{name}/*\nsensor serve reboot")
	}))
	check.NoError(b, d.saveInvitations(&invitations{list: []*Invitation{in}}))
	b.ReportAllocs()
	for i := members; b.Loop(); i++ {
		check.Must(d.Enroll(in, keyOf(i), fmt.Sprint("SN", i), noon))
		check.Must(d.Load()) // the owner's node applies the change
		check.NoError(b, d.Confirm(keyOf(i)))
		check.Must(d.Progress(in))
	}
}
