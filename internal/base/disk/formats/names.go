// Package formats declares the names and marks of the files in docs/reference/stored-data.md, for their writers
// and for the guards that keep commands from replacing or sending them. It links none of the writers.
package formats

// The first bytes of stored files. A version follows them, so that they match the files of later releases too.
const (
	SQLiteMagic    = "SQLite format 3\x00"
	MapMagic       = "zyre map "
	RosterMagic    = "zyre-roster"
	AddressesMagic = "zyre-addresses "
	JournalMagic   = "filemq dirstore "
	SpoolMagic     = "zyre log spool "
	RecordMagic    = "zyre record "
	PlanMagic      = "zyre-plan"
	FleetMagic     = "#zyre-inventory-" // the ID of the first row
	TraceMagic     = "zyre history"     // the field "format" of the header
)

// The files in a member's roster directory. One that contains only the hidden ones counts as vacant.
const (
	Roster            = "roster"
	RosterOwner       = "owner"       // the public key of the owner that this member trusts
	RosterCert        = "key"         // the member's CURVE certificate
	RosterSecret      = "key_secret"  // the certificate including the secret key
	RosterSigningKey  = "signing.key" // exists only in the owner's directory
	RosterUnconfirmed = "unconfirmed" // the owner's list of keys that have not confirmed an invitation
	RosterInvitations = ".invitations"
	RosterAddresses   = ".addresses" // caches where other members were reached
)

// The files of a chat.
const (
	ChatIdentity    = "identity" // from which a chat derives its keys
	ChatProfile     = "profile.json"
	ChatMesh        = "mesh.json" // a directory of release 0.5.0 or earlier has none
	ChatWindow      = "window.json"
	ChatLevels      = "notify.json" // the notification level of each room
	ChatHistory     = "history.jsonl"
	ChatLink        = "web-token"
	ChatPassphrase  = "window.secret"      // the current one, in the directory of --state
	ChatPassphrases = "window-all.secret"  // all that were chosen
	ChatLastRun     = "last-run.json"      // in the default state directory
	ChatLogin       = "login-profile.json" // in the directory of --state
)

// The state in an inbox. No peer can send a file with such a name. A number is the version of the format.
const (
	StoreDir     = ".filemq"
	Senders      = ".senders"        // the receipts
	ChatReceipts = ".chat-received"  // the received attachments
	Results      = ".results-1"      // of the command of "zyre receive"
	Publications = ".publications-1" // those that were accepted
)

// Other names. A number is the version of the format.
const (
	DefaultBox     = "letters.db"
	RolloutLedger  = "publications-1.json"
	RolloutsDir    = "rollouts-1"    // next to the ledger, with the progress of each roll-out
	RolloutLocks   = "rollout-locks" // next to the ledger, with a lock file for each roll-out with batches
	PublisherKey   = "publish.key"   // in the configuration directory
	SecuredDir     = "secured"       // in the default configuration directory; a hash of the cluster may follow
	WriteLogSuffix = ".writes-1"
	TokenSuffix    = "-page.token" // of a log's page
	SpoolSuffix    = "-spool"      // of the records whose commit a collector is delaying
	RotateSuffix   = "-rotate"     // of a request to rotate a log
	RecordSuffix   = ".record"     // of a voter's copy of its lease's record
	RescueSuffix   = ".recovering" // of the directory in which a damaged letter box or log is rebuilt
)

// SideSuffixes turn the name of a log, box, map or voter's file into those of the files that its program trusts.
var SideSuffixes = []string{"-wal", "-shm", "-journal", SpoolSuffix, RotateSuffix, ".id", ".new", RescueSuffix, RecordSuffix, RecordSuffix + ".new"}
