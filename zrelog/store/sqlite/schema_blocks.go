package sqlite

import "fmt"

// step4 adds the blocks. It does not read any record, so it is quick even in a large log. The old table is renamed, so
// that a program which reads it fails instead of omitting records.
const step4 = `
DROP VIEW log;
ALTER TABLE records RENAME TO unsealed;
ALTER TABLE nodes ADD COLUMN mentions INTEGER NOT NULL DEFAULT 0;  -- records in blocks with this peer
ALTER TABLE groups ADD COLUMN mentions INTEGER NOT NULL DEFAULT 0; -- records in blocks with this group
CREATE TABLE blocks(
	id INTEGER PRIMARY KEY,             -- above the numbers of its records
	kind INTEGER NOT NULL,              -- 0 lines, 1 STATUS, 2 SEND and RECV, 3 other events
	oldest INTEGER NOT NULL,            -- µs since 1970
	newest INTEGER NOT NULL,
	records INTEGER NOT NULL,
	size INTEGER NOT NULL,              -- of the JSON
	checksum INTEGER NOT NULL,          -- CRC-32C of data
	is_open INTEGER NOT NULL,
	data BLOB NOT NULL                  -- JSON; compressed with zlib unless it has that size
);
CREATE INDEX blocks_oldest ON blocks(oldest, newest, kind);
CREATE INDEX blocks_newest ON blocks(newest, oldest, kind);
CREATE INDEX blocks_open ON blocks(kind, size) WHERE is_open;
CREATE TABLE summaries(                 -- a search reads the same few of every block, so those are adjacent
	id INTEGER PRIMARY KEY,             -- the summary's index << 56, + the block's ID
	data BLOB NOT NULL
);
CREATE TABLE facts(                     -- repeats the events that snapshots need
	node INTEGER NOT NULL,
	peer INTEGER NOT NULL,
	grp INTEGER NOT NULL,
	event INTEGER NOT NULL,
	at INTEGER NOT NULL,                -- µs since 1970
	number INTEGER NOT NULL,
	source INTEGER NOT NULL,
	time INTEGER NOT NULL,
	received INTEGER NOT NULL,
	flags INTEGER NOT NULL,
	is_goodbye INTEGER NOT NULL,
	PRIMARY KEY(node, peer, grp, event, at, number)
) WITHOUT ROWID;
CREATE INDEX facts_peer ON facts(peer, at) WHERE event IN (3,4);
`

// logView takes the SQL that adds further records. It avoids the operator ->>, because a shell before version 3.38
// could not open the file.
const logView = `
CREATE VIEW log AS SELECT
	strftime('%%Y-%%m-%%dT%%H:%%M:%%fZ', r.at / 1e6, 'unixepoch') AS filed, r.time, r.received,
	hex(n.uuid) AS node, s.name, s.run, r.seq, hex(p.uuid) AS peer,
	CASE r.level WHEN 1 THEN 'ERROR' WHEN 2 THEN 'WARNING' WHEN 3 THEN 'INFO' WHEN 4 THEN 'DEBUG' ELSE r.level END AS level,
	CASE r.event WHEN 0 THEN 'TEXT' WHEN 1 THEN 'JOIN' WHEN 2 THEN 'LEAVE' WHEN 3 THEN 'ENTER' WHEN 4 THEN 'EXIT'
		WHEN 5 THEN 'SEND' WHEN 6 THEN 'RECV' WHEN 7 THEN 'EVASIVE' WHEN 8 THEN 'SILENT' WHEN 9 THEN 'LEADER'
		WHEN 10 THEN 'GAP' WHEN 11 THEN 'STATUS' WHEN 12 THEN 'HEARD' ELSE r.event END AS event,
	g.name AS grp, r.text, r.attrs, r.flags & 1 AS cut, r.flags >> 1 & 1 AS replayed
FROM (
	SELECT max(CASE flags & 16 WHEN 0 THEN received - delay ELSE received END / 1000, 1) + (flags >> 5) AS at,
		received - delay AS time, received, source, seq, flags, level, event, node, peer, grp, text, attrs
	FROM (
		SELECT json_extract(value, '$[0]') AS source, json_extract(value, '$[1]') AS node,
			json_extract(value, '$[2]') AS event, json_extract(value, '$[3]') AS level,
			json_extract(value, '$[4]') AS peer, json_extract(value, '$[5]') AS grp,
			json_extract(value, '$[6]') AS flags, json_extract(value, '$[7]') + key AS seq,
			json_extract(value, '$[9]') AS received, json_extract(value, '$[10]') AS delay,
			json_extract(value, '$[11]') AS text, json_extract(value, '$[12]') AS attrs
		FROM blocks CROSS JOIN json_each(CAST(sqlar_uncompress(data, size) AS TEXT))
	)%s
) r CROSS JOIN nodes n ON n.id = r.node CROSS JOIN sources s ON s.id = r.source
	LEFT JOIN nodes p ON p.id = r.peer LEFT JOIN groups g ON g.id = r.grp
ORDER BY r.at, r.source, r.seq;
`

var (
	// beginBlocks turns version 3 into version 4.
	beginBlocks = step4 + fmt.Sprintf(logView, `
	UNION ALL SELECT key / 1024, time, received, source, seq, flags, level, event, node, peer, grp, text, attrs FROM unsealed`) +
		fmt.Sprintf("PRAGMA user_version = %d;", blocksVersion)
	// dropRows follows once the old table is empty, and dropWords once its full-text index is.
	dropRows = "DROP VIEW log; DROP TABLE unsealed;" + fmt.Sprintf(logView, "")
)

const dropWords = "DROP TABLE words;"
