package formats

import "strings"

// The kinds of files that the guards treat specially.
const (
	Database = "a database, such as a log or a letter box"
	Secret   = "a passphrase, a token or another secret"
	Key      = "a key, a keyring or a certificate"
	JobLog   = "a job log"
	Trace    = "a tester trace"
	Plan     = "a fault plan"
)

// A Format describes how to recognize one kind of stored file. Any of its marks and paths identifies it.
type Format struct {
	Kind   string   // describes the file to users
	Magics []string // first bytes
	// Starts are regular expressions for the beginning of text that users may edit, or that was released without
	// a magic. A writer of JSON must keep the order of the fields that they name.
	Starts []string
	Paths  []string // patterns for the end of a slash-separated path in lower case
	Beside string   // if set, Paths apply only in a secret directory that contains this file
}

// All returns the formats of every release.
func All() []Format {
	const id, comments, text = `[0-9A-Fa-f]{32}`, `(\s*#.*\n)*\s*`, `"(\\.|[^"\\])*"`
	const chatState = "part of a chat's state"
	anyVersion := strings.NewReplacer("-1", "-[0-9]").Replace
	return []Format{
		{Kind: Database, Magics: []string{SQLiteMagic}},
		{Kind: "part of a database", Magics: []string{
			"\x37\x7f\x06\x82", "\x37\x7f\x06\x83", // -wal, in both byte orders
			"\x18\xe2\x2d\x00", "\x00\x2d\xe2\x18", // -shm
			"\xd9\xd5\x05\xf9\x20\xa1\x63\xd7", // -journal
			SpoolMagic,
		}},
		{Kind: "a shared map", Magics: []string{MapMagic}},
		{Kind: "a fleet record", Magics: []string{`{"id":"` + FleetMagic}},
		{Kind: Trace, Magics: []string{"\x82\xa6format\xac" + TraceMagic}},
		{Kind: JobLog, Starts: []string{`"?job"?\t"?service"?\t"?input"?\t`}},
		{Kind: Plan, Starts: []string{comments + PlanMagic + ` \d`}},
		{Kind: "a voter's state", Starts: []string{`\d+ \d+ (` + id + `|\{[-0-9A-F]{36}\})\s*$`}},
		{Kind: "a lease's record", Magics: []string{RecordMagic}},
		{Kind: "a node ID or a token", Starts: []string{id + `\s*$`}},
		{Kind: "a file of known peers", Starts: []string{comments + id + ` \S{40}(\s|$)`}},
		{Kind: Key, Starts: []string{id + id + `\s*$`, comments + `-----BEGIN `}},
		{Kind: "an index of returned files", Starts: []string{`(\d+\n)+job \d+ [0-9a-f]{16} `}},
		{
			Kind:   "the record of a directory's files",
			Magics: []string{JournalMagic},
			Starts: []string{`\{"name":` + text + `,"(sender|sha256)":"`},
			Paths:  []string{StoreDir + "/*", StoreDir + "/*/*", Senders, ChatReceipts, ".zyre-results", "zyre/digests-[0-9]/*"},
		},
		{
			Kind:   "the state of a roll-out",
			Magics: []string{`{"origin":"`},
			Starts: []string{`\{"file":` + text + `,"(state|sha256)":"`, `\{("stopped":true,)?"(turns|installs)":\{`},
			Paths: []string{
				anyVersion(Publications), anyVersion(Results),
				anyVersion("zyre/" + RolloutLedger), anyVersion("zyre/" + RolloutsDir + "/*"), "zyre/" + RolloutLocks + "/*",
			},
		},
		{
			Kind:   "a tester write log",
			Magics: []string{"\x49\x7f\x03\x01\x01\x08writeLog"},
			Paths:  []string{anyVersion("zyre/snapshots/*" + WriteLogSuffix)},
		},
		{
			Kind:   Secret,
			Starts: []string{`([a-z2-7]{5}-){5}[a-z2-7](\s|$)`, `[A-Z2-7]{26}\s*$`},
			Paths:  []string{ChatPassphrase, ChatPassphrases, "*" + TokenSuffix},
		},
		{
			Kind:   "part of a roster",
			Magics: []string{RosterMagic + " ", AddressesMagic},
			Starts: []string{`\{"version":\d+,"invitations":`},
			Paths:  []string{Roster, RosterOwner, RosterCert, RosterSecret, RosterSigningKey, RosterUnconfirmed, RosterInvitations, RosterAddresses},
			Beside: RosterSecret,
		},
		{Kind: chatState, Paths: []string{"zyre/chat/" + ChatLastRun, "zyre/chat/" + ChatLogin, "autostart/zyre-chat-*", "launchagents/zyre-chat-*"}},
		{
			Kind:   chatState,
			Starts: []string{`\{"version":\d+(\}\n\{"entry":|,"(archive|name|kind|port|keep)":)`, `\{"dir":".*"root":"`, `\{"mesh":\[`, id + ` path=`},
			Paths: []string{
				ChatIdentity, ChatProfile, ChatMesh, ChatWindow, ChatLevels, ChatHistory, ChatLink, DefaultBox, "files/*", "archive/*", "archive/files/*",
			},
			Beside: ChatIdentity,
		},
	}
}
