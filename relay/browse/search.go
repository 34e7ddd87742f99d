package browse

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"hearth/internal/base/lazyregexp"
)

// partSeparator separates parts of a search that are parsed by themselves. No argument of a command
// can contain it.
const partSeparator = "\x00"

// JoinSearches returns the search whose matches are in all searches.
func JoinSearches(searches []string) string {
	isBlank := func(text string) bool { return strings.TrimSpace(text) == "" }
	return strings.Join(slices.DeleteFunc(slices.Clone(searches), isBlank), partSeparator)
}

// search is a parsed [Query.Search]. All of its words and terms must hold, each by itself.
type search struct {
	plain      []plainText
	terms      []term
	unfinished string // the first test that lacks its value
}

// plainText is text without white space that is not a term. Most such texts are one word.
type plainText struct {
	typed string
	words []string
}

func (s search) words() []string {
	var words []string
	for _, text := range s.plain {
		words = append(words, text.words...)
	}
	return words
}

// term is a phrase, or a test of a field. Its strings keep their escapes.
type term struct {
	name     string // empty for a phrase
	operator string // =, !=, <, <=, > or >=; empty for a phrase
	value    string // without quotes
	quoted   bool   // the value had quotes
	member   bool   // it is written as JSON
	anyDepth bool   // it is a member with a comma or bracket, which may have been copied from any depth

	// typed is the whole test of a field, and unspaced lacks the spaces around the operator.
	typed, unspaced string
}

// number returns the number with which the term compares a field.
func (t term) number() (decimal, bool) {
	if t.quoted && !t.orders() {
		return decimal{}, false
	}
	return parseDecimal([]byte(t.value))
}

// empty returns [] or {} if the term's value is an empty list or object, and otherwise "".
func (t term) empty() string {
	value := strings.Join(strings.Fields(t.value), "")
	if t.quoted || value != "[]" && value != "{}" {
		return ""
	}
	return value
}

func (t term) orders() bool { return strings.ContainsAny(t.operator, "<>") }

// Parts of the grammar. A comma between digits stays in a value, or celsius>21,5 would mean
// celsius>21 and the word 5.
const (
	spacePattern  = `[\s\pZ]*`
	quotedPattern = `"(?:[^"\\]|\\.)*"`
	namePattern   = `(?:\[\d+\]|[^"=!<>` + punctuation + `])+`
	valuePattern  = `(?:\d+(?:,\d+)+|[^"` + punctuation + `])+`
	closedPattern = `\[[^\]]*\]|\{[^}]*\}|\([^)]*\)`
	barePattern   = `[^"` + punctuation + `]+`
	tagsPattern   = `(?:\d+\()*` // of CBOR
)

var (
	comparisonSyntax = lazyregexp.New(`^(` + quotedPattern + `|` + namePattern + `)` + spacePattern +
		`([!=]==?|[=<>]=?)` + spacePattern + `(` + quotedPattern + `|` + closedPattern + `|` + valuePattern + `)?`)
	memberSyntax = lazyregexp.New(`^(` + quotedPattern + `)` + spacePattern + `:` + spacePattern +
		tagsPattern + `(` + quotedPattern + `|\[\s*\]|\{\s*\}|[{\[]_?|` + barePattern + `)?`)
	memberEnd     = lazyregexp.New(`^\)*` + spacePattern + `[,}\]]`)
	elementSyntax = lazyregexp.New(`^` + tagsPattern + `(` + quotedPattern + `|` + barePattern + `)`)
	phraseSyntax  = lazyregexp.New(`^` + quotedPattern)

	// A quote at the end of a word closes a string whose start was not copied.
	otherSyntax = lazyregexp.New(`(?s)^(?:` + tagsPattern + `[{\[(]_?|` + barePattern + `"?|.)`)
)

// parser splits a search into terms. Any other text counts as words, so no search is invalid.
type parser struct {
	*search
	rest  string
	open  []bracket
	other []byte // the text between the terms
}

// bracket is an open object or list of a search.
type bracket struct {
	path  string // empty if it is unknown
	list  bool
	start string // the search from the member that has opened a list
}

// parseSearch returns no terms for a text beyond MaxSearch, which newMatcher refuses.
func parseSearch(text string) search {
	if utf8.RuneCountInString(text) > MaxSearch {
		return search{}
	}

	var s search
	for part := range strings.SplitSeq(text, partSeparator) {
		s.parsePart(part)
	}
	return s
}

// parsePart adds the words and terms of text. Text that has only punctuation is taken literally.
func (s *search) parsePart(text string) {
	before := len(s.plain) + len(s.terms)
	p := parser{search: s, rest: text, open: []bracket{{}}}
	for p.rest != "" {
		p.rest = p.rest[p.next():]
	}

	for typed := range strings.FieldsSeq(string(p.other)) {
		if words := splitAtSeparators(typed); len(words) > 0 {
			s.plain = append(s.plain, plainText{typed, words})
		}
	}
	if len(s.plain)+len(s.terms) == before {
		s.plain = append(s.plain, plainText{text, splitWords(text)})
	}
}

// next parses the start of the remaining text, and returns its length. The methods for each kind
// of term return 0 if the text starts with something else.
func (p *parser) next() int {
	for _, parse := range []func() int{p.member, p.comparison, p.element, p.phrase} {
		if n := parse(); n > 0 {
			p.other = append(p.other, ' ')
			return n
		}
	}

	text := otherSyntax().FindString(p.rest)
	switch {
	case strings.ContainsAny(text, "{[") && p.top().list:
		element := p.top()
		element.list = strings.Contains(text, "[")
		p.open = append(p.open, element)
	case strings.ContainsAny(text, "{["):
		p.open = append(p.open, bracket{})
	case text == "}" || text == "]":
		p.open = p.open[:max(1, len(p.open)-1)]
	}
	p.other = append(p.other, text...)
	return len(text)
}

// member parses a member of a JSON object, as in `"room": "attic"`.
func (p *parser) member() int {
	match := memberSyntax().FindStringSubmatch(p.rest)
	if len(match) == 0 || match[1] == `""` {
		return 0
	}

	name, _ := cutQuotes(match[1])
	path := name
	if parent := p.top().path; parent != "" {
		path = parent + "." + name
	}

	value := match[2]
	bracketed := strings.IndexAny(value, "{[") == 0
	opens := bracketed && !strings.ContainsAny(value, "}]")

	t := term{value: name, member: true}
	if value != "" && !opens {
		t = term{name: path, operator: "=", member: true, typed: match[0], unspaced: match[1] + ":" + value}
		t.value, t.quoted = cutQuotes(value)
		t.anyDepth = bracketed || len(p.open) > 1 || memberEnd().MatchString(p.rest[len(match[0]):])
	}
	p.terms = append(p.terms, t)

	if opens {
		p.open = append(p.open, bracket{path: path, list: value[0] == '[', start: p.rest})
	}
	return len(match[0])
}

// element parses a value in a member's list, as in `"tags": ["a", "b"]`.
func (p *parser) element() int {
	if !p.top().list {
		return 0
	}
	match := elementSyntax().FindStringSubmatch(p.rest)
	if len(match) == 0 || strings.HasPrefix(p.rest[len(match[0]):], "(") {
		return 0
	}

	// In a text, the element counts only after the list's name.
	start := p.top().start
	typed := start[:len(start)-len(p.rest)+len(match[0])]
	t := term{name: p.top().path, operator: "=", member: true, anyDepth: true, typed: typed, unspaced: string(compact([]byte(typed)))}
	t.value, t.quoted = cutQuotes(match[1])
	p.terms = append(p.terms, t)
	return len(match[0])
}

// comparison parses a name, an operator and a value, as in `battery <= 10`.
func (p *parser) comparison() int {
	match := comparisonSyntax().FindStringSubmatch(p.rest)
	if match == nil {
		return 0
	}
	name, _ := cutQuotes(match[1])
	operator := match[2]
	value := match[3]

	isArrow := operator == ">" && strings.HasSuffix(name, "-")
	isMarkup := operator == "<" && strings.Contains(value, ">")
	if name == "" || isArrow || isMarkup {
		return 0
	}

	if value == "" && len(match[0]) == len(p.rest) {
		p.unfinished = cmp.Or(p.unfinished, strings.TrimSpace(match[0]))
	}

	// The value is not typed yet, a row has cut it, or it starts with an escaped quote.
	if value == "" || value == `\` || strings.HasPrefix(p.rest[len(match[0]):], "…") {
		p.other = append(p.other, name+" "+strings.TrimSuffix(value, `\`)...)
		return len(match[0])
	}

	t := term{name: name, operator: operator, typed: match[0], unspaced: match[1] + operator + value}
	t.value, t.quoted = cutQuotes(value)
	switch operator {
	case "==", "===":
		t.operator = "="
	case "!==":
		t.operator = "!="
	}
	p.terms = append(p.terms, t)
	return len(match[0])
}

// phrase parses text in quotes.
func (p *parser) phrase() int {
	text := phraseSyntax().FindString(p.rest)
	if next, _ := utf8.DecodeRuneInString(p.rest[len(text):]); isWordRune(next) {
		return 0 // the second quote opens a string
	}

	if value, _ := cutQuotes(text); value != "" {
		p.terms = append(p.terms, term{value: value})
	}
	return len(text)
}

func (p *parser) top() bracket { return p.open[len(p.open)-1] }

func cutQuotes(token string) (text string, quoted bool) {
	if strings.HasPrefix(token, `"`) {
		return token[1 : len(token)-1], true
	}
	return token, false
}

// required returns words that the source of every match has.
func (s search) required() []string {
	var texts []string
	for _, t := range s.terms {
		name, _, _ := strings.Cut(t.name, "[")
		if !newWord(name).equals(bareName) {
			texts = append(texts, name)
		}

		_, isNumber := t.number()
		if t.operator == "" || t.operator == "=" && !isNumber {
			texts = append(texts, t.value)
		}
	}
	return append(splitAtSeparators(strings.Join(texts, " ")), s.words()...)
}
