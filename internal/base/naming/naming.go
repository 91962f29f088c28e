package naming

// The service of a layer is one of these prefixes and a name.
const (
	MapService   = "map/"
	LeaseService = "lease/"
	ChatService  = "zyre-chat/"
)

// The nodes that offer a service join the group named ServiceGroup plus the service's name.
const (
	ServiceGroup = "@"
	MapGroup     = ServiceGroup + MapService
	LeaseGroup   = ServiceGroup + LeaseService
	ChatGroup    = ServiceGroup + ChatService
)

// The groups of bridges look like those of services, but nobody can call them.
const (
	BridgeGroup = ServiceGroup + "bridge/"      // and the name of a site
	BusyBridges = ServiceGroup + "bridges/busy" // a whole name
)

// The hidden groups in which a node announces the state of its services.
const (
	// StoppingGroup has the nodes that are shutting down. Callers prefer other instances.
	StoppingGroup = ServiceGroup + "services/#stopping"
	// KeysGroup has the nodes that still answer idempotency keys of a service whose group they have left.
	KeysGroup = ServiceGroup + "services/#keys"
)

// InboxGroup is the hidden group of the nodes that fetch the files of every peer that announces some.
const InboxGroup = ServiceGroup + "files/#inbox"

// "zyre receive" sets ResultsHeader to Stores or Runs. It adds SelectiveHeader if it accepts only some senders.
const (
	ResultsHeader   = "X-RESULTS"
	Stores          = "stores"
	Runs            = "runs"
	SelectiveHeader = "X-SELECTIVE"
)

// InboxHeader is set by "zyre receive". Its value identifies the inbox, and stays the same across restarts.
const InboxHeader = "X-INBOX"

// TopicGroup is the group of the nodes that subscribe to topics. Commands hide groups that
// begin with ServiceGroup, and do not mistake this one for a service, because it is not a valid
// service name.
const TopicGroup = ServiceGroup + "topics/#"

// LeafHeader is the header with which a leaf identifies itself in HELLO. Its value is "1".
const LeafHeader = "X-ZYRE-LEAF"

// NoteSharedID is the text of a node's note that two peers with different keys have one ID. Its info
// contains both endpoints.
const NoteSharedID = "two nodes have this ID, and the second one is refused"

// NoteHubListed is the text of a standalone gossip hub's note that another hub has sent all its tuples.
const NoteHubListed = "received the tuples of a gossip hub"

// IsLayerMessage reports whether a message with this first frame belongs to the protocol of services,
// maps, bridges, topics or rosters. It is called for every message that is sent.
func IsLayerMessage(frame []byte) bool {
	return len(frame) > 6 && frame[0] == 'Z' && hasLayerPrefix(frame)
}

// RosterPrefix begins the first frame of the messages with which nodes exchange rosters.
const RosterPrefix = "ZRST1 "

// IsMeshMessage reports whether a message with this first frame belongs to services or maps. A service.Mesh takes
// those, so they appear among its node's events only once it has closed.
func IsMeshMessage(frame []byte) bool {
	return len(frame) >= 5 && (string(frame[:5]) == "ZSV1 " || string(frame[:5]) == "ZKV1 ")
}

func hasLayerPrefix(frame []byte) bool {
	switch string(frame[:5]) {
	case "ZSV1 ", "ZKV1 ", "ZBR1 ":
		return true
	case "ZTOP1", "ZRST1":
		return frame[5] == ' '
	}
	return false
}
