package cli

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/link/loopback"
	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/zyre"
)

// openMeshRefusal is the error of RefuseOpenMesh. Its arguments are the risk, and the results of whyOpen
// and whyOffHost.
const openMeshRefusal = `%s.
The mesh is open, because %s.
Secure it with a roster:
  zyre roster init office    # on your own machine
  zyre roster invite NAME    # there too, for each other host; prints a code
  zyre roster join CODE      # on that host
Or use a passphrase, and pass --secret-file mesh.secret to every command:
  zyre keygen --passphrase mesh.secret    # once; copy the file to each host
%s
` + trustAdvice

const trustAdvice = "If you trust this whole network, set ZYRE_INSECURE=true or pass --insecure."

// RefuseOpenMesh returns a usage error if a node on another host could join without having been given anything,
// unless the user has accepted that with --insecure. risk says what such a node could do, as in "with
// --workspace, a stranger could run any code here". Call it before the command changes anything.
//
// A node on loopback is exempt. It then stays on this host, even if WithNode has already started it.
func (f *MeshFlags) RefuseOpenMesh(risk string) error {
	cause := f.security.whyOpen()
	if cause == "" || f.security.insecure {
		return nil
	}
	if remedy := f.whyOffHost(); remedy != "" {
		return console.Usagef(openMeshRefusal, risk, cause, remedy)
	}
	f.staysOnHost = true
	if f.node != nil {
		f.node.StayOnHost()
	}
	return nil
}

// HasInsecureFlag reports whether --insecure is on the command line, and not because an empty flag or a lost
// variable needs it. It ignores ZYRE_INSECURE.
func (f *MeshFlags) HasInsecureFlag() bool {
	hasLostVariable := !f.isOnHost() && f.security.whyOpen() != "" && f.security.refuseLost() != nil
	isExcuse := hasLostVariable || refuseEmptyAdmission(f.flags) != nil
	return f.security.insecure && f.flags.Changed("insecure") && !isExcuse
}

// whyOpen returns why the flags admit any node, or "" if they do not. It reads none of their files, because a
// pipe can be read only once.
func (f *SecurityFlags) whyOpen() string {
	choice, err := f.chooseRoster()
	switch {
	case err != nil, choice.dir != "": // Security returns the error, so no node starts.
		return ""
	case f.allow == zyre.AllowAny:
		return Source(f.cmd.Flags(), "allow") + " accepts any key; remove that"
	case f.allow != "" || f.secret != "":
		return ""
	case f.known != "":
		return "--known alone accepts any new node"
	case choice.notice != "":
		return "it uses no roster (" + choice.notice + ")"
	}
	return "it has no roster, passphrase or keyring"
}

// whyOffHost returns "" if the node listens on loopback, and dials only this host. Otherwise, it returns a
// sentence that says how to achieve that.
func (f *MeshFlags) whyOffHost() string {
	selector, err := beacon.ParseSelector(cmp.Or(f.Interface, beacon.DefaultSelector()))
	if err != nil || loopback.HostOf(selector.String()) == "" {
		return "To use only this host, pass --interface lo."
	}
	for _, flag := range []struct {
		name      string
		addresses []string
		isLocal   func(host string) bool
	}{
		{"listen", []string{f.listen}, isLoopbackOrDefault},
		{"gossip-bind", f.gossipAt, isLoopbackOrDefault},
		{"swim", []string{f.swim.at}, isLoopbackOrDefault},
		{"advertise", f.paths.advertise, isLoopback},
		{"peer", f.peers, isThisHost},
		{"gossip-connect", f.gossipTo, isThisHost},
		{"swim-join", f.swim.join, isThisHost},
	} {
		for _, address := range flag.addresses {
			if !flag.isLocal(hostOf(address)) {
				return fmt.Sprintf("To use only this host, remove --%s %s.", flag.name, address)
			}
		}
	}
	return ""
}

func (f *MeshFlags) isOnHost() bool { return f.whyOffHost() == "" }

// SetShowsOpen declares whether a person sees that the command is not encrypted, so that an empty flag may turn
// encryption off. Call it before Config.
func (f *MeshFlags) SetShowsOpen(shows bool) { f.security.showsOpen = shows }

// IsHubOnHost reports whether gossip with these interfaces and endpoints involves no other host.
func IsHubOnHost(interfaces string, bind, connect []string) bool {
	if !slices.ContainsFunc(bind, func(address string) bool { return !isLoopback(hostOf(address)) }) {
		interfaces = "lo"
	}
	return (&MeshFlags{Interface: interfaces, gossipAt: bind, gossipTo: connect}).whyOffHost() == ""
}

// hostOf returns the host in the value of an address flag, or "" if that has only a port or a range of ports.
func hostOf(address string) string {
	address, _, _ = strings.Cut(CleanAddress(address), "|") // A key may follow.
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	if strings.Trim(address, "0123456789-") == "" {
		return ""
	}
	return strings.Trim(address, "[]")
}

func isLoopback(host string) bool {
	addr, _ := netip.ParseAddr(host) // invalid for a name
	return addr.IsLoopback() || strings.EqualFold(host, "localhost")
}

// isLoopbackOrDefault also accepts the hosts that stand for the selected interfaces.
func isLoopbackOrDefault(host string) bool { return host == "" || host == "*" || isLoopback(host) }

func isThisHost(host string) bool {
	addr, _ := netip.ParseAddr(host) // invalid for a name
	isAddr := func(p netip.Prefix) bool { return p.Addr() == addr.WithZone("") }
	ifaces, _ := netif.List() // If that fails, only loopback counts.
	return isLoopback(host) || slices.ContainsFunc(ifaces, func(i netif.Interface) bool { return slices.ContainsFunc(i.Addrs, isAddr) })
}

// OpenMesh warns that anybody on the network can take part in a mesh that is not secure.
const OpenMesh = "not encrypted: anybody on this network can read the traffic and use any name; see zyre roster or --secret-file"

// IsOpen reports whether the node that Config has described is unencrypted, and is not limited to loopback.
func (f *MeshFlags) IsOpen() bool { return !f.secure && f.whyOffHost() != "" }

// WarnOpen writes a line to w if IsOpen.
func (f *MeshFlags) WarnOpen(w io.Writer) {
	if f.IsOpen() {
		_, _ = fmt.Fprintln(w, OpenMesh)
	}
}

// WarnOpenCommand warns on standard error that strangers may run a program, if IsOpen.
func (f *MeshFlags) WarnOpenCommand(cmd *cobra.Command, program string) {
	if f.IsOpen() {
		cmd.PrintErrf("zyre: this mesh is open: anybody on this network can run %q\n", program)
	}
}
