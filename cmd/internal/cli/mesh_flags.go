package cli

import (
	"cmp"
	"errors"
	"io"
	"log/slog"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// MaxPort is the highest TCP or UDP port.
const MaxPort = math.MaxUint16

// MeshFlags are the flags of every command that joins a mesh.
type MeshFlags struct {
	// These belong to the node that WithNode has started.
	node     *zyre.Node
	logger   *slog.Logger
	reporter *zrelog.Reporter
	mtu      *pathmtu.Watch

	// ShowHint displays the lines of ReportMismatches, for a command that manages its own screen.
	ShowHint func(lines []string)

	// Shutdown is what WithNode ends with. The work adds its receivers and destinations to it.
	Shutdown lifecycle.Shutdown
	// Delivery, if not nil, makes WithNode end with Deliver. Otherwise it ends with lifecycle.Quit if
	// IsClient is set, or else with lifecycle.Leave.
	Delivery *lifecycle.Delivery
	IsClient bool

	Name         string
	idFile       string
	Interface    string
	Port         int
	Groups       []string
	contest      []string
	headers      []string
	cluster      string
	interval     time.Duration
	evasive      time.Duration
	expired      time.Duration
	lowPower     bool
	leaf         bool
	secure       bool // set by Config
	staysOnHost  bool // set by RefuseOpenMesh
	listen       string
	peers        []string
	gossipTo     []string // gossip hubs to connect to
	gossipAt     []string // addresses at which this node serves as a gossip hub
	paths        PathFlags
	swim         swimFlags
	security     SecurityFlags
	LogLevel     slog.Level
	report       bool
	JSON         bool
	ExtraHeaders map[string]string // headers the command itself sets
	ExtraGroups  []string          // hidden groups the command itself joins
	Discard      bool              // the command receives no messages itself
	Limits       zyre.Limits       // passed to the node's Config
	Brief        bool              // sets BriefHeader
	flags        *pflag.FlagSet    // the flag set in which Add registered the flags
	ID           zyre.ID           // if nonzero, the node's ID, unless --id-file overrides it
}

// DefaultIDFile keeps the node's ID in a file unless --id-file selects another.
func (f *MeshFlags) DefaultIDFile(path string) {
	f.idFile = cmp.Or(f.idFile, path)
}

// Add registers the flags with cmd.
func (f *MeshFlags) Add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.SortFlags = false
	f.flags = fs
	own := map[string]bool{}
	fs.VisitAll(func(flag *pflag.Flag) { own[flag.Name] = true })
	fs.StringVarP(&f.Name, "name", "n", "", "`name` of this node (default: the first 6\ndigits of its ID)")
	PathVar(fs, &f.idFile, "id-file", "keep this node's ID in this `file`, which is created if needed (default: a new ID on every start)")
	fs.StringVarP(&f.Interface, "interface", "i", "", "network `interfaces` to use, as a "+
		"comma-separated list of names, addresses, subnets or globs; lo stays on this host, * selects "+
		"all, and !NAME excludes one (default: $ZYRE_INTERFACE, or all suitable ones)")
	fs.IntVarP(&f.Port, "port", "p", 5670, "UDP `port` for discovery beacons, which must be the same on all nodes; -1 disables beacons")
	NamesVar(fs, &f.Groups, "group", "g", "join this `group`; may be repeated")
	NamesVar(fs, &f.contest, "contest", "", "join this `group` and take part in its leader\nelection; may be repeated")
	fs.Var(headerValue{(*listValue)(&f.headers), f}, "header", "send this `key=value` pair to peers as a header when connecting; may be repeated")
	fs.StringVar(&f.cluster, "cluster", "", "connect only to nodes with this cluster `name` or none, to keep several meshes on one network apart")
	DurationVar(fs, &f.interval, "interval", time.Second, "`time` between discovery beacons").Positive()
	DurationVar(fs, &f.evasive, "evasive", 5*time.Second, "ping a peer that has been silent for this\n`time`").Positive()
	DurationVar(fs, &f.expired, "expired", 30*time.Second, "disconnect a peer that has been silent for this\n`time`").Positive()
	fs.BoolVar(&f.lowPower, "low-power", false, "save power by waking up less often when idle; failed peers take longer to detect")
	fs.BoolVar(&f.leaf, "leaf", false, "connect only to nodes that are not leaves, such as gateways; for meshes with many devices")
	fs.StringVar(&f.listen, "listen", "", "listen for TCP connections from peers at this `address`: "+
		"host:port, a port, or a range such as 41000-41010 (default: any free port)")
	fs.Var((*listValue)(&f.peers), "peer", "connect to the peer at this `endpoint` (tcp://host:port) without discovery; may be repeated")
	f.paths.Add(cmd)
	fs.Var((*listValue)(&f.gossipTo), "gossip-connect", "discover peers through the gossip hub "+
		"(discovery server) at this `endpoint`; may be repeated")
	fs.Var((*listValue)(&f.gossipAt), "gossip-bind", "run a gossip hub for other nodes at this `endpoint`, such as tcp://*:5670; may be repeated")
	f.swim.add(fs)
	f.security.Add(cmd)
	fs.BoolVar(&f.report, "report", true, "send this node's events to the mesh's log collectors (see zyre log); --report=false turns this off")
	LogLevelVar(fs, &f.LogLevel, "warn")
	JSONVar(fs, &f.JSON)
	BindVariables(cmd, "name", "port", "cluster", "low-power", "leaf")
	fs.VisitAll(func(flag *pflag.Flag) {
		if !own[flag.Name] {
			_ = fs.SetAnnotation(flag.Name, meshAnnotation, nil) // fails for unknown flags only
		}
	})
}

// Config validates the flags and returns the node configuration. Logs go to logs.
func (f *MeshFlags) Config(logs io.Writer) (zyre.Config, error) {
	cfg := zyre.Config{
		Name: f.Name, Groups: slices.Concat(f.Groups, f.ExtraGroups), Contest: f.contest, Cluster: f.cluster, Interface: f.Interface,
		BeaconPort: f.Port, Interval: f.interval, Evasive: f.evasive, Expired: f.expired,
		Listen: CleanAddress(f.listen), Peers: CleanEndpoints(f.peers),
		GossipConnect: CleanEndpoints(f.gossipTo), GossipBind: CleanEndpoints(f.gossipAt), Headers: map[string]string{},
		ID: f.ID, Discard: f.Discard, Limits: f.Limits, LowPower: f.lowPower, Leaf: f.leaf,
	}
	err := f.paths.Apply(&cfg)
	if err != nil {
		return zyre.Config{}, err
	}
	cfg.Security, err = f.security.Security(f.isOnHost())
	if err != nil {
		return zyre.Config{}, err
	}
	f.secure = cfg.Security != nil
	cfg.Swim, err = f.swim.config()
	if err != nil {
		return zyre.Config{}, err
	}
	for _, h := range f.headers {
		key, value, ok := strings.Cut(h, "=")
		if !ok || key == "" {
			return zyre.Config{}, console.Usagef("--header %q: expected key=value", h)
		}
		cfg.Headers[key] = value
	}
	// In a Config, 0 selects the default, but on the command line it is a mistake.
	if f.Port == 0 {
		return zyre.Config{}, console.Usagef("%s is 0: use 1 to %d, or -1 to disable beacons", Source(f.flags, "port"), MaxPort)
	}
	f.applyLowPowerDefaults(&cfg)
	if err := cfg.Check(); err != nil {
		return zyre.Config{}, configError(f.flags, err)
	}
	if f.Brief {
		cfg.Headers[lookup.BriefHeader] = f.security.cmd.Name()
	}
	maps.Copy(cfg.Headers, f.ExtraHeaders)
	cfg.Logger = NewLogger(logs, f.LogLevel)
	f.warnPassphrase(&cfg)
	if f.LogLevel == LogOff && !f.flags.Changed("log-level") { // the command has turned off the node's own warning
		WarnIfWeak(logs, cfg.Security)
	}
	if missing, have := missingInterfaces(cmp.Or(f.Interface, beacon.DefaultSelector())); len(missing) > 0 {
		cfg.Logger.Warn("no such interface", "want", strings.Join(missing, ","), "have", strings.Join(have, ","))
	}
	if f.idFile != "" {
		cfg.ID, err = zyre.LoadID(f.idFile)
	}
	return cfg, err
}

// applyLowPowerDefaults clears the intervals that no flag has set, because explicit values in a
// Config override LowPower.
func (f *MeshFlags) applyLowPowerDefaults(cfg *zyre.Config) {
	if !f.lowPower {
		return
	}
	for name, value := range map[string]*time.Duration{"interval": &cfg.Interval, "evasive": &cfg.Evasive, "expired": &cfg.Expired} {
		if !f.flags.Changed(name) {
			*value = 0
		}
	}
}

// warnPassphrase warns if other nodes may read the same passphrase differently.
func (f *MeshFlags) warnPassphrase(cfg *zyre.Config) {
	if cfg.Security == nil {
		return
	}
	secret := cfg.Security.Secret
	if textfile.IsLegacy(secret) {
		cfg.Logger.Warn("the passphrase is not UTF-8, so it is read as Windows-1252: save the file as UTF-8", "file", f.security.secret)
	}
	// The SWIM key is derived from the raw bytes, because earlier releases must get the same key.
	if cfg.Swim != nil && len(cfg.Swim.Key) == 0 && secret != textfile.Passphrase(secret) {
		cfg.Logger.Warn("SWIM finds only nodes whose passphrase has the same bytes: save the file as UTF-8 without a byte-order mark or extra whitespace, or use --swim-key-file",
			"file", f.security.secret)
	}
}

// LogOff is the level of --log-level off.
const LogOff slog.Level = math.MaxInt

// LogLevelVar adds --log-level.
func LogLevelVar(fs *pflag.FlagSet, to *slog.Level, value string) {
	ParsedVar(fs, "log-level", value, "log `level` for standard error: debug, info, warn, error or off", func(text string) error {
		if text == "off" {
			*to = LogOff
		} else if to.UnmarshalText([]byte(text)) != nil {
			return errors.New("expected debug, info, warn, error or off")
		}
		return nil
	})
}

// NewLogger returns a logger that writes records of a level and above to w.
//
//go:noinline // saves space
func NewLogger(w io.Writer, level slog.Level) *slog.Logger {
	if level == LogOff {
		return slog.New(slog.DiscardHandler)
	}
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: level}))
}

// Reports returns the reporting options of this command's node.
func (f *MeshFlags) Reports() zrelog.Options { return zrelog.Options{Off: !f.report} }

// RejectLeaf returns a usage error with the given reason if --leaf is set.
func (f *MeshFlags) RejectLeaf(reason string) error {
	if f.leaf {
		return console.Usagef("%s: run this command without --leaf and ZYRE_LEAF", reason)
	}
	return nil
}
