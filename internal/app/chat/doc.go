// Package chat is the application behind zyre chat. A Session reads the user's lines, runs the slash
// commands, saves and offers files, and reports what happens in the mesh.
//
// The other parts of the application are in subpackages: talk is the protocol and its storage, ui draws
// on the terminal, and web serves the page for guests.
//
// # Browser window
//
// If the user restarts the chat with --open, open tabs reconnect and send anything that was written
// in the meantime. A chat started from the application menu prints no messages, so that they stay
// out of the system log.
//
// # Addressing users
//
// If a name or ID prefix in /w or /send is ambiguous, the chat lists the full IDs to choose from.
//
// # State directory
//
// Each mesh has its own history and queued whispers. The mesh is identified by --cluster, the
// passphrase, the roster's owner and the keyring settings (--allow, --known and --cert), but not by
// the network or port.
//
// If the directory is in use or is not writable, the chat prints a warning, uses a new ID and
// stores nothing. With --open, it instead opens the window of the chat that is using the directory.
// If the disk is full, the chat keeps running and saves its state later.
//
// # Attachments
//
// /file makes a copy of each file, so later changes are not sent. No quotes are needed if the whole
// argument is the name of one file. Hidden files and symbolic links inside a directory are skipped.
//
// /get overwrites nothing: a second plan.txt becomes "plan (2).txt", and a second holiday becomes
// "holiday (2)".
//
// "zyre receive" and older chats get a room's attachments as ordinary file transfers, except those
// from guests and linked devices. A file larger than 4 GiB must be the only file in a /file
// command. It is sent only as an ordinary transfer, so it reaches inboxes but is not available to
// /get.
//
// # Inbox
//
// With --inbox, the chat also saves earlier attachments, as long as the sender's chat has not
// exited since. Each one is saved only once, even if the user moves the file and restarts. An
// interrupted download resumes when the sender reconnects. The browser window does not use the
// inbox's copy. It downloads the file again, so someone who has it must be online.
//
// The flag --from excludes the selected peer's guests and linked devices, but /get can still
// download their files.
//
// # Disk limits
//
// The chat caches attachments in its state directory, or in TMPDIR if it keeps no history. The
// inbox bypasses the cache. These limits are checked before each transfer, and include the
// transfers in progress:
//
//   - --reserve is the disk space that must remain free.
//   - --max-file limits the size of one download, or of one upload from a browser.
//   - --max-inbox limits the size of the inbox and, separately, the total size of cached downloads
//     and guests' uploads.
//   - --max-upload limits the size of one file from a guest. The default is 4 GiB, and a higher
//     value does not allow larger files.
//
// The cache holds four times --max-upload, but at least 8 GiB. That is also the most that the user
// can send at a time. When the cache is full, the chat deletes downloads first, then guests' files,
// and the user's own files last.
//
// # Scripts
//
// A line that is too long or is not valid UTF-8 reaches only the users who are online, and is not
// stored. If a /join fails, no line is sent to a room until another /join succeeds, so that none
// ends up in the wrong room. At the end of its input, the chat waits until it has fetched the
// history, and has delivered its files and its whispers to online users. With --state, an
// undelivered whisper or file is not a failure, because it is kept for the next run. An undelivered
// file is still a failure with --no-history.
//
// docs/reference/cli.md describes the plain and JSON output.
package chat
