package textfile

import (
	"io/fs"
	"os"
	"path/filepath"
)

// aclRead is the mode bit that an access control list sets when it lets a named user read a file.
const aclRead fs.FileMode = 0o040

// isCredential reports whether systemd has provided a file to this service with LoadCredential.
// Such a file belongs to root, and has an access control list for the service's user, so its mode
// looks as if a group could read it.
func isCredential(path string) bool {
	credentials, err := os.Stat(os.Getenv("CREDENTIALS_DIRECTORY"))
	if err != nil {
		return false
	}
	target, err := filepath.EvalSymlinks(path)
	if err != nil {
		return false
	}
	parent, err := os.Stat(filepath.Dir(target))
	return err == nil && os.SameFile(parent, credentials)
}
