package eventscmd

import (
	"bytes"
	"fmt"

	"hearth/app/internal/terminal"
	"hearth/internal/base/cause"
	"hearth/internal/base/input"
	"hearth/relay/automation"
)

// maxSchemaFile fits the largest schema in UTF-16, with a byte order mark.
const maxSchemaFile = 2*automation.MaxSchema + 2

// readSchema reads a schema file as UTF-8 and checks its JSON syntax.
func readSchema(file string) ([]byte, error) {
	data, err := terminal.ReadInput(file, maxSchemaFile+1)
	if err != nil {
		return nil, err
	}
	schema, err := input.Text(data)
	switch {
	case len(data) > maxSchemaFile || len(schema) > automation.MaxSchema:
		err = fmt.Errorf("the schema is larger than %d bytes", automation.MaxSchema)
	case err == nil && len(bytes.TrimSpace(schema)) == 0:
		return nil, cause.New("the schema is empty", `use {} to accept any event`)
	case err == nil:
		err = input.CheckJSON(schema)
	}
	if err != nil && file != terminal.Stdio {
		err = fmt.Errorf("%s: %w", file, err)
	}
	return schema, err
}
