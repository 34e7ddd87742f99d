package foldersync

import (
	"path"
	"unicode"

	"zombiezen.com/go/sqlite"
)

// spellings returns the rows of the undeleted heads in the directory of name that equal name in any letter case.
// It extends the matching prefixes letter by letter, so it reads no other row of a large directory.
func (x *index) spellings(name string) ([]fileState, error) {
	dir, base := path.Split(name)
	prefixes := []string{dir}
	for _, letter := range base {
		var longer []string
		for _, prefix := range prefixes {
			for _, variant := range caseVariants(letter) {
				next := prefix + string(variant)
				err := x.query("SELECT 1 FROM files WHERE path >= ? AND path < ? LIMIT 1", func(*sqlite.Stmt) error {
					longer = append(longer, next)
					return nil
				}, next, next+"\xff")
				if err != nil {
					return nil, err
				}
			}
		}
		prefixes = longer
	}

	var rows []fileState
	for _, match := range prefixes {
		f, err := x.file(match)
		if err != nil {
			return nil, err
		}
		if f.head.Kind != kindNone {
			rows = append(rows, f)
		}
	}
	return rows, nil
}

// caseVariants returns the letters that [strings.EqualFold] equates with letter, including letter.
func caseVariants(letter rune) []rune {
	variants := []rune{letter}
	for r := unicode.SimpleFold(letter); r != letter; r = unicode.SimpleFold(r) {
		variants = append(variants, r)
	}
	return variants
}
