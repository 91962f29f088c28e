package treeentry

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// MaxTarget limits the target of a link, in bytes.
const MaxTarget = 4096

// linkMark begins the digest of every link. Finding a file whose SHA-256 begins with it takes 2^96 attempts.
const linkMark = "zyre symlink"

var linkMarkHex = hex.EncodeToString([]byte(linkMark))

// LinkDigest returns the digest of a link: the SHA-256 of its target, with the first bytes replaced by a mark.
func LinkDigest(target string) [sha256.Size]byte {
	digest := sha256.Sum256([]byte(target))
	copy(digest[:], linkMark)
	return digest
}

// IsLink reports whether a digest is that of a link.
func IsLink(digest [sha256.Size]byte) bool { return string(digest[:len(linkMark)]) == linkMark }

// IsLinkHex is like IsLink, for a digest in hex.
func IsLinkHex(digest string) bool { return strings.HasPrefix(strings.ToLower(digest), linkMarkHex) }

// MayLink reports whether a sender may publish a link with this name and target. It must be allowed to publish the
// target, or the files in it. If that may be outside the top directory, it must be allowed to publish every name.
func MayLink(name, target string, mayPublish func(name string) bool) bool {
	top, _, _ := strings.Cut(name, "/")
	if to, isInside := Resolve(top, name, target); isInside {
		return mayPublish(to) || mayPublish(to+"/*")
	}
	return mayPublish("*") // Only a pattern that covers every name matches this.
}

// Resolve returns the name to which the link with this name points. ok is false unless the target is relative,
// has ".." only at its start, and stays within the directory top, which must contain the link.
//
// The parents of a link are real directories, so no chain of such links can leave top either. A ".." after
// another segment could, because that segment may be a link.
func Resolve(top, name, target string) (to string, ok bool) {
	isRelative := target != "" && target[0] != '/'
	if !isRelative || !strings.HasPrefix(name, top+"/") {
		return "", false
	}
	parentOf := func(name string) string { return name[:strings.LastIndexByte(name, '/')] }
	segments := []string{parentOf(name)}
	for segment := range strings.SplitSeq(target, "/") {
		switch {
		case segment == "" || segment == ".":
		case segment != "..":
			segments = append(segments, segment)
		case len(segments) > 1 || segments[0] == top:
			return "", false
		default:
			segments[0] = parentOf(segments[0])
		}
	}
	return strings.Join(segments, "/"), true
}
