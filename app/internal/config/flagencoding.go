package config

import (
	"errors"
	"reflect"
	"unicode/utf8"

	"github.com/alecthomas/kong"
)

var errNotUTF8 = errors.New("the value is not valid UTF-8: convert it, or set the terminal or script to UTF-8")

// requireUTF8 makes the parser refuse invalid UTF-8, which kong would replace with U+FFFD. Only
// values tagged type:"path" or type:"bytes" may have any bytes.
func requireUTF8(parser *kong.Kong) error {
	return kong.Visit(parser.Model, func(node kong.Visitable, next kong.Next) error {
		if value, ok := node.(*kong.Value); ok && isText(value) {
			value.Mapper = utf8Mapper(value.Mapper)
		}
		return next(nil)
	})
}

func isText(value *kong.Value) bool {
	return !value.IsBool() && value.Tag.Type != "path" && value.Tag.Type != "bytes"
}

// utf8Mapper checks the tokens that m consumes. Its error does not quote them, because they may be secret.
func utf8Mapper(m kong.Mapper) kong.MapperFunc {
	return func(ctx *kong.DecodeContext, target reflect.Value) error {
		tokens := ctx.Scan.PeekAll()
		err := m.Decode(ctx, target)

		for _, token := range tokens[:len(tokens)-ctx.Scan.Len()] {
			if !utf8.ValidString(token.String()) {
				return errNotUTF8
			}
		}
		return err
	}
}
