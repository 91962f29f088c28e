package access

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/naming"
)

const (
	digits      = "0123456789"
	standsAlone = "because each name in a list stands alone"
	// inboxService is the service that receives the letters to a name or an ID.
	inboxService = "inbox"
	// maxExtension is the length of the longest common file name extensions, such as jpeg.
	maxExtension = 4
)

// A Slip is an object of a rule that probably does not mean what its author intended.
type Slip struct {
	Object string
	Effect string // what the object does, and why; it follows the object in a sentence
}

// Slips returns the probable mistakes in a rule, at most one for each object. They never change what the
// rule allows.
func Slips(rule Rule) []Slip {
	var slips []Slip
	model := "" // the last object that was not an abbreviation
	for _, object := range rule.Objects {
		effect := abbreviation(rule, model, object)
		if effect == "" {
			model = object
			effect = misleading(rule.Verb, object)
		}
		if why := Ineffective(rule.Verb, object); why != "" {
			effect = "allows nothing, because " + why
		}
		if effect != "" {
			slips = append(slips, Slip{Object: object, Effect: effect})
		}
	}
	return slips
}

// abbreviation describes an object that seems to share the beginning of model, an earlier object of its rule,
// as in port:80,443. It returns "" for any other.
func abbreviation(rule Rule, model, object string) string {
	isPort := func(object string) bool { return strings.HasPrefix(object, PortPrefix) }
	isNumber := strings.Trim(object, digits+"-"+Any) == ""
	unnumbered := strings.TrimRight(model, digits)
	continuesNumbering := strings.Trim(object, digits) == "" && unnumbered != model
	isAllKeys := strings.HasSuffix(object, "/"+Any) && !strings.HasSuffix(model, Any)
	shared := ""
	switch {
	case isPort(object) || strings.HasPrefix(object, TopicPrefix):
	case isNumber && object != Any && slices.ContainsFunc(rule.Objects, isPort):
		return fmt.Sprintf("%s, %s: use %s, or move it to a line of its own", meaning(rule.Verb, object), standsAlone, PortPrefix+object)
	case continuesNumbering:
		shared = unnumbered // backup-1, 2
	case isAllKeys: // the usual form for a map, and not for a topic
	case strings.HasPrefix(model, TopicPrefix):
		shared = TopicPrefix
	case isPort(model) && object == Any:
		shared = PortPrefix
	case !isPort(model):
		shared = sharedPath(rule.Verb, model, object)
	}
	if shared == "" {
		return ""
	}
	return fmt.Sprintf("%s, %s. Is that what you mean? If so, move it to a line of its own; if not, use %s",
		meaning(rule.Verb, object), standsAlone, shared+strings.TrimPrefix(object, "."))
}

// sharedPath returns the map, directory, service or file name pattern of model if object seems to rely on it.
func sharedPath(verb Verb, model, object string) string {
	parent, last := path.Split(model)
	stem := model[:strings.LastIndex(model, ".")+1]
	isForServices := verb == Call || verb == Serve
	isForFiles := verb == Publish || verb == Any
	switch {
	case strings.Contains(object, "/") || last == Any:
		return ""
	case isForServices && object == inboxService:
		return ""
	case isForServices && !strings.Contains(object, ".") && !strings.HasSuffix(last, "."+Any):
		return stem // door.open, close
	case isForFiles && strings.HasSuffix(stem, Any+".") && looksLikeExtension(object, path.Ext(model)):
		return stem // *.jpg, png
	case isForFiles || verb == Write:
		return parent // settings/color, size
	}
	return ""
}

// looksLikeExtension reports whether object seems to be a file name extension like other, and not the name
// of a file, such as Makefile or NEWS.
func looksLikeExtension(object, other string) bool {
	name, hasDot := strings.CutPrefix(object, ".")
	hasCapitals := func(s string) bool { return s != strings.ToLower(s) }
	hasSimilarCase := !hasCapitals(name) || hasCapitals(other)
	isAlike := len(name) <= maxExtension && hasSimilarCase
	mayBeExtension := hasDot || isAlike
	return !strings.ContainsAny(name, "."+Any) && mayBeExtension
}

// meaning says what an object without a prefix covers, in words that follow it in a sentence.
func meaning(verb Verb, object string) string {
	switch {
	case object == Any:
		return "covers everything"
	case verb == Call || verb == Serve:
		return "is the name of a service"
	case verb == Write && strings.Contains(object, "/"):
		return "is a key of a map"
	case verb == Write:
		return "is a whole map"
	case verb == Publish:
		return "is the whole name of a file"
	case verb == Any:
		return "is the whole name of a service, map, file or lease"
	}
	return "is the name of a map or lease"
}

// misleading describes a valid object that looks like the syntax of another language, or covers more than
// it seems to. It returns "" for any other.
func misleading(verb Verb, object string) string {
	name, isTopic := strings.CutPrefix(object, TopicPrefix)
	isPort := strings.HasPrefix(object, PortPrefix) && verb != Publish
	isForServices := verb == Call || verb == Serve
	allowsPorts := isForServices || verb == Any
	switch {
	case isPort:
		return ""
	case hasUnknownPrefix(name) && !isTopic:
		return "is taken literally, because " + onlyPrefixes
	case hasForeignWildcard(name):
		return "is taken literally, because only * is a wildcard, and the only placeholder is " + ownName
	case looksLikeList(name):
		return "is one name, because only commas separate names"
	case isTopic && strings.HasSuffix(name, "/"):
		return "does not cover the topics below it, because it ends with a slash: remove the slash"
	case isForServices && hasSlashForDot(object):
		return "is the name of a service, because only a dot begins an endpoint. Is that what you mean? If not, use " +
			strings.Replace(object, "/", ".", 1)
	case allowsPorts && coversPortsByChance(object):
		return "also covers stream ports, because their names have the form port:80: use a longer pattern"
	}
	return ""
}

// hasSlashForDot reports whether a pattern for services, such as door/open, seems to name an endpoint. The
// services of maps, leases and the chat do have a slash in their names.
func hasSlashForDot(object string) bool {
	service, _, _ := strings.Cut(object, "/")
	isBuiltIn := slices.Contains([]string{naming.MapService, naming.LeaseService, naming.ChatService}, service+"/")
	return strings.Count(object, "/") == 1 && !strings.Contains(object, ".") && !isBuiltIn
}

// hasForeignWildcard reports whether a name uses the patterns of shells, regular expressions or NATS.
func hasForeignWildcard(name string) bool {
	_, afterBracket, _ := strings.Cut(name, "[")
	hasClass := strings.Contains(afterBracket, "]")
	hasNATSWildcard := name == ">" || strings.HasSuffix(name, "/>") || strings.HasSuffix(name, ".>")
	hasVariable := strings.Contains(name, "$"+ownName) || strings.Contains(name, "$name") || strings.Contains(name, "<name>")
	return hasClass || hasNATSWildcard || hasVariable || strings.ContainsAny(name, "?|") || strings.IndexAny(name, "!^") == 0
}

// looksLikeList reports whether a name with spaces seems to be several names.
func looksLikeList(name string) bool {
	words := strings.Fields(name)
	hasPrefix := func(word string) bool {
		return strings.HasPrefix(word, TopicPrefix) || strings.HasPrefix(word, PortPrefix)
	}
	isPlain := func(word string) bool { return !strings.Contains(word, "/") && len(path.Ext(word)) < 2 }
	if len(words) < 2 {
		return false
	}
	return slices.ContainsFunc(words[1:], hasPrefix) || !slices.ContainsFunc(words, isPlain)
}

// coversPortsByChance reports whether a pattern for services, such as p*, matches a port.
func coversPortsByChance(object string) bool {
	isOnlyWildcards := strings.Trim(object, Any) == ""
	mayMatch := strings.Contains(object, Any) && strings.Trim(object, PortPrefix+digits+Any) == ""
	return mayMatch && !isOnlyWildcards && CanMatchPort(object)
}
