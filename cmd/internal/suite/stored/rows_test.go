//go:build long && linux

package stored

import "slices"

// The policies of docs/reference/stored-data.md.
var (
	// trusted files decide who is trusted or what was promised, so nothing may replace them.
	trusted = results{
		newer: refuses, unreadable: refuses, missing: refuses, truncated: refuses, zeroTailed: refuses,
		linked: works, dangling: refuses, readOnly: works, usedByRoot: works,
	}
	// recovered files are the reason why their program runs.
	recovered = results{
		newer: refuses, unreadable: refuses, missing: startsEmpty, truncated: recovers, zeroTailed: recovers,
		linked: works, dangling: refuses, readOnly: refuses, usedByRoot: works,
	}
	// optional files belong to a program that is still useful without them.
	optional = results{
		newer: warns, unreadable: warns, missing: startsEmpty, truncated: recovers, zeroTailed: recovers,
		linked: works, dangling: warns, readOnly: works, usedByRoot: works,
	}
	// derived files contain nothing that cannot be found or fetched again.
	derived = results{
		newer: rebuilds, unreadable: refuses, missing: rebuilds, truncated: rebuilds, zeroTailed: rebuilds,
		linked: works, dangling: refuses, readOnly: works, usedByRoot: works,
	}
	// cached files only save time.
	cached = results{
		unreadable: rebuilds, missing: rebuilds, truncated: rebuilds, zeroTailed: rebuilds,
		linked: rebuilds, dangling: rebuilds, readOnly: works, usedByRoot: works,
	}
)

func allRows() []*row { return slices.Concat(storeRows, keyRows, fileRows, chatRows, toolRows) }

var storeRows = []*row{
	{
		name: "SQLite log", scene: logScene, file: "d/log.db", all: `line-400\b`, part: "line-100", upgrade: newerDatabase,
		policy: recovered, except: results{truncated: salvages, zeroTailed: salvages},
	},
	{
		name: "lock", scene: logScene, file: "d/log.db.lock", all: `line-400\b`,
		policy: derived, except: results{truncated: isEmpty, zeroTailed: isEmpty, unreadable: warns, dangling: warns, readOnly: stalls},
	},
	{
		name: "spool", scene: spoolScene, file: "d/log.db-spool", all: `line-8\b`, part: "line-5", upgrade: newerAfter("zyre log spool "),
		consumed: true, policy: optional, except: results{truncated: skipsTheEnd, zeroTailed: skipsTheEnd, linked: warns, readOnly: stalls},
	},
	{
		name: "page token", scene: tokenScene, file: "d/log.db-page.token", all: `token \w{16}`,
		policy: derived, except: results{unreadable: warns, linked: warns, dangling: warns, readOnly: notApplicable("the log is in the same directory")},
	},
	boxRow("box", "d/box.db", " --box d/box.db"),
	boxRow("default box", ".config/zyre/letters.db", ""),
	{
		name: "map", scene: mapScene, file: "d/m.map", all: "value5", part: "value3", upgrade: newerAfter("zyre map "),
		policy: recovered, except: results{readOnly: works},
	},
	{name: "voter", scene: voterScene, file: "d/door.lease", all: `(?m)^1 1 \w{32}`, policy: trusted},
	{name: "voter ID", scene: voterScene, file: "d/door.lease.id", all: "$ID", policy: trusted, except: results{missing: startsEmpty}},
	{
		name: "lease record", scene: recordScene, file: "d/door.lease.record", all: "order-1", part: "order-1", upgrade: newerAfter("zyre record "),
		policy: recovered, except: results{missing: rebuilds, readOnly: works},
	},
}

var (
	isEmpty       = notApplicable("the file is empty")
	isNeverOpened = notApplicable("only the file's name is read")
)

func boxRow(name, file, flag string) *row {
	return &row{
		name: name, scene: boxScene(file, flag), file: file, upgrade: newerDatabase, policy: recovered,
		all: `(?s)$ID(.*"service":"print"){60}`, part: `(?s)$ID(.*"service":"print"){20}`,
	}
}

var keyRows = []*row{
	{name: "node ID", scene: keysScene, file: "d/ann.id", all: "$ID", policy: trusted, except: results{missing: startsEmpty}},
	{name: "secret key", scene: keysScene, file: "d/ann_secret", all: "$KEY", policy: trusted},
	{name: "public key", scene: keysScene, file: "d/ann", all: "$KEY", policy: unused},
	{name: "keyring", scene: keysScene, file: "d/keyring", all: `(?s)$KEY +ann.* bob`, policy: trusted},
	{name: "known peers", scene: keysScene, file: "d/known", all: "remembers .* bob", policy: trusted, except: results{missing: startsEmpty}},
	{
		name: "passphrase", scene: passphraseScene, file: "d/secret", all: `"key":`,
		policy: trusted, except: results{truncated: notApplicable("the start of a passphrase is a valid passphrase")},
	},
	{
		name: "security mark", scene: markScene, file: ".config/zyre/secured/ZYRE_SECRET_FILE", all: "although ZYRE_SECRET_FILE secured",
		policy: trusted, except: results{missing: startsEmpty, truncated: isEmpty, zeroTailed: isEmpty, unreadable: isNeverOpened, dangling: isNeverOpened},
	},

	{name: "roster", scene: rosterScene, file: "d/roster", all: `"gw"`, upgrade: newerAfter("zyre-roster "), policy: trusted},
	// The roster names its owner too, and a program that was killed while it joined may not have written this file.
	{name: "roster owner", scene: rosterScene, file: "d/owner", all: `"gw"`, policy: trusted, except: results{missing: rebuilds}},
	{name: "roster signing key", scene: rosterScene, file: "d/signing.key", all: `"gw"`, policy: trusted},
	{name: "roster secret key", scene: rosterScene, file: "d/key_secret", all: `"gw"`, policy: trusted},
	{name: "roster public key", scene: rosterScene, file: "d/key", all: `"gw"`, policy: unused},
	{
		name: "roster lock", scene: rosterScene, file: "d/roster.lock", all: `"gw"`,
		policy: derived, except: results{truncated: isEmpty, zeroTailed: isEmpty},
	},
	{
		name: "unconfirmed members", scene: unconfirmedScene, file: "d/unconfirmed", all: "INVITE", none: "belongs to the member",
		policy: trusted, except: results{missing: startsEmpty},
	},
	{
		name: "invitations", scene: invitationScene, file: "d/.invitations", all: "$CODE", upgrade: newerJSON,
		policy: trusted, except: results{missing: startsEmpty},
	},
	{
		name: "member addresses", scene: addressesScene, file: "d/.addresses", all: "remembers .*:$PORT", upgrade: newerAfter("zyre-addresses "),
		policy: derived, except: results{newer: warns, unreadable: warns, dangling: warns},
	},
}

// unused is for a public key, which a node takes from the file of its secret key.
var unused = results{
	unreadable: ignores, missing: ignores, truncated: ignores, zeroTailed: ignores,
	linked: works, dangling: ignores, readOnly: works, usedByRoot: works,
}

// Others can write into an inbox, so its records are never opened through a link.
var (
	inInbox   = results{linked: refuses, readOnly: stalls}
	inJournal = results{linked: refuses, readOnly: works, missing: rebuilds}
	inParts   = results{unreadable: rebuilds, dangling: rebuilds, readOnly: stalls}
)

var fileRows = []*row{
	{
		name: "file journal", scene: inboxScene, file: "d/.filemq/journal", all: `"file":"e.bin"`, upgrade: newerAfter("filemq dirstore "),
		policy: derived, except: inJournal,
	},
	{
		name: "source journal", scene: serverScene, file: "src/.filemq/journal", all: "kept 5 ", upgrade: newerAfter("filemq dirstore "),
		policy: derived, except: inJournal,
	},
	{
		name: "mount points", scene: mountScene, file: "src/.filemq/mounts", all: "kept 5 ", policy: trusted,
		except: results{missing: startsEmpty, readOnly: works},
	},
	{name: "partial file", scene: partScene, file: "d/.filemq/part/*.data", all: "identical", consumed: true, policy: derived, except: inParts},
	{name: "ranges of a partial file", scene: partScene, file: "d/.filemq/part/*.have", all: "identical", consumed: true, policy: derived, except: inParts},
	{
		name: "senders", scene: inboxScene, file: "d/.senders", all: `"file":"e.bin"`, part: `"file":"e.bin"`,
		policy: recovered, except: results{missing: rebuilds, linked: refuses, readOnly: stalls},
	},
	{
		name: "accepted publications", scene: inboxScene, file: "d/.publications-1", policy: recovered, except: inInbox,
		all: `"label":"label-e"`, part: `"label":"label-b"`,
	},
	{
		name: "results", scene: inboxScene, file: "d/.results-1", policy: recovered, except: inInbox,
		all: `"file":"e.bin"[^}]*"result":"ok"`, part: `"file":"b.bin"[^}]*"result":"ok"`,
	},
	{
		name: "adoptions", scene: adoptionScene, file: "d/.filemq/adoptions", all: "adopted 0 again", part: "adopted 0 again",
		policy: recovered, except: results{linked: refuses, readOnly: works},
	},
	{name: "mirror receipts", scene: trackScene, file: "d/.filemq/receipts", all: "kept 5 ", part: "kept 5 ", policy: recovered, except: inJournal},
	{name: "source ID", scene: deletionScene(""), file: "src/.filemq/id", all: "kept 4 ", policy: derived, except: results{linked: refuses}},
	{name: "digests in a source", scene: deletionScene(""), file: "src/.filemq/digests-*", all: "kept 4 ", policy: cached},
	{name: "digests in a mirror", scene: deletionScene("--mirror"), file: "d/.filemq/digests", all: "kept 4 ", policy: cached},
	{name: "listings", scene: listingScene, file: "d/.filemq/listings/*", all: "identical", policy: cached},
	{name: "feeders", scene: adoptionScene, file: "d/.filemq/mirrors", all: "adopted 0 again", part: "adopted 0 again", policy: recovered, except: inJournal},
	{name: "mirror directories", scene: trackScene, file: "d/.filemq/directories", all: "kept 5 ", part: "kept 5 ", policy: recovered, except: inJournal},

	{
		name: "publisher key", scene: publisherScene("--expect lamp"), file: ".config/zyre/publish.key", all: "$KEY",
		policy: optional, except: results{truncated: warns, zeroTailed: warns},
	},
	{
		name: "publisher ID", scene: publisherScene("--to lamp"), file: ".config/zyre/publish-1.id", all: "$ID",
		policy: optional, except: results{truncated: warns, zeroTailed: warns},
	},
	{name: "ledger", scene: ledgerScene, file: ".config/zyre/publications-1.json", all: `"origin":"$ORIGIN"`, policy: optional},
	{
		name: "roll-out progress", scene: rolloutScene, file: ".config/zyre/rollouts-1/????????????.json", all: `"FAILED"`, part: `"stopped":true`,
		policy: recovered, except: results{readOnly: works},
	},
	{
		name: "unfinished turns", scene: rolloutScene, file: ".config/zyre/rollouts-1/*-batch.json", all: `"FAILED"`, part: `"FAILED"`,
		policy: recovered, except: results{missing: rebuilds, readOnly: works},
	},
	{
		name: "fleet record", scene: fleetScene, file: "d/fleet.jsonl", all: `"label":"first"`, upgrade: newerAfter(`\{"id":"#zyre-inventory-`),
		policy: recovered, except: results{readOnly: works},
	},
}

var chatRows = []*row{
	{name: "chat identity", scene: chatScene, file: "d/open/identity", all: `"READY","peer":"$ID"`, policy: optional},
	{name: "chat profile", scene: chatScene, file: "d/open/profile.json", all: `"READY".*"name":"ann"`, upgrade: newerJSON, policy: optional},
	{
		name: "chat mesh", scene: chatScene, file: "d/open/mesh.json", all: "message-8", part: "message-8", upgrade: newerJSON,
		policy: optional, except: results{missing: rebuilds},
	},
	{
		name: "chat history", scene: chatScene, file: "d/open/history.jsonl", all: "message-8", part: "message-7", upgrade: newerJSON,
		policy: optional, except: results{truncated: skipsTheEnd},
	},
	{
		name: "chat box", scene: chatScene, file: "d/open/letters.db", upgrade: newerDatabase, policy: optional, except: results{readOnly: warns},
		all: `(?s)("LETTER".*){20}`, part: `(?s)("LETTER".*){10}`,
	},
	{name: "chat attachment", scene: chatScene, file: "d/open/files/*", all: `agenda\n`, policy: unused},
	{name: "notification levels", scene: chatScene, file: "d/open/notify.json", all: `"CHAT":"all"`, policy: optional},
	{
		name: "chat archive", scene: archiveScene, file: "d/open/archive/000001.jsonl", all: "message-8", part: "message-5", upgrade: newerJSON,
		policy: optional,
	},
	{
		name: "chat retention", scene: archiveScene, file: "d/open/archive/keep.json", all: "message-8", part: "message-8", upgrade: newerJSON,
		policy: optional, except: results{missing: deletesNothing},
	},
	{name: "chat window", scene: windowScene, file: "d/open/window.json", all: `"WINDOW".*:$PORT/`, upgrade: newerJSON, policy: optional},
	{name: "guest token", scene: windowScene, file: "d/open/web-token", all: "$TOKEN", policy: optional},
	{
		name: "chat receipts", scene: attachmentScene, file: "d/.chat-received", all: `[4-9] receipts`, part: `[3-9] receipts`,
		policy: recovered, except: results{truncated: skipsTheEnd, readOnly: stalls},
	},
	{
		name: "last chat", scene: lastRunScene, file: ".config/zyre/chat/last-run.json", all: "$KEY", none: "cannot tell whether your last chat was encrypted",
		policy: trusted, except: results{missing: startsEmpty, truncated: copiesAndRefuses, zeroTailed: copiesAndRefuses},
	},
	{name: "chat passphrase", scene: windowPassphraseScene, file: ".config/zyre/chat/window.secret", all: "$KEY", policy: trusted},
	// Only the window reads this file. For a start, it means that there must be a passphrase.
	{name: "chat passphrases", scene: windowPassphraseScene, file: ".config/zyre/chat/window-all.secret", all: "$KEY", policy: unused},
	{name: "login profile", scene: loginScene, file: ".config/zyre/chat/login-profile.json", all: `"name":"erin"`, consumed: true, policy: optional},
	// The desktop reads this file. The scene's command is the user's request to replace it.
	{
		name: "login item", scene: autostartScene, file: ".config/autostart/zyre-chat-*", all: "Exec=.*--name=erin",
		policy: derived, except: results{unreadable: rebuilds},
	},
}

const noJobRuns = `ran \[\] with results 1 2 3 4 5 6`

var toolRows = []*row{
	{
		name: "job log", scene: farmScene, file: "d/jobs.tsv", all: noJobRuns, part: `ran \[[4-6 ]*\] with results 1 2 3 4 5 6`,
		upgrade: func(h *home, path string) { h.edit(path, `^job\t`, "attempt\tjob\t") },
		policy:  recovered, except: results{truncated: skipsTheEnd, zeroTailed: skipsTheEnd, readOnly: works},
	},
	// A run never replaces results that the index does not list.
	{
		name: "result index", scene: farmScene, file: "results/.zyre-results",
		all: noJobRuns, part: "[45] from the job log", none: "in a directory that zyre did not create",
		policy: recovered, except: results{truncated: skipsTheEnd, zeroTailed: skipsTheEnd, linked: refuses, readOnly: works},
	},
	{name: "fault plan", scene: planScene, file: "d/faults.plan", all: "freeze", upgrade: newerAfter("zyre-plan "), policy: trusted},
	{
		name: "write log", scene: repeatScene, file: ".cache/zyre/snapshots/*.writes-1", all: "uses your current version",
		policy: optional, except: results{unreadable: ignores, truncated: startsEmpty, zeroTailed: startsEmpty, dangling: ignores},
	},
	{
		name: "trace", scene: traceScene, file: "d/sim.trace", all: "ENTER", part: "ENTER",
		upgrade: func(h *home, path string) { h.edit(path, "(zyre history.version)\x01", "${1}\x09") },
		policy:  trusted, except: results{truncated: skipsTheEnd},
	},
}
