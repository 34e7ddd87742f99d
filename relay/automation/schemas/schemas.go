// Package schemas embeds the JSON Schemas (draft 2020-12) of reflexr.v1 frames and
// bodies. They are generated from the Go types.
package schemas

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"sync"
)

//go:generate go run ./generate

//go:embed *.json
var files embed.FS

// Schema identifies a schema file.
type Schema struct {
	File  string `json:"file"`
	Title string `json:"title"`
}

// List returns all schemas, sorted by file name.
func List() []Schema { return list() }

var list = sync.OnceValue(func() (list []Schema) {
	names, err := fs.Glob(files, "*.json")
	if err != nil {
		panic(fmt.Sprintf("list schemas: %v", err)) // the files are embedded
	}
	for _, name := range names {
		s := Schema{File: name}
		text, _ := Read(name)
		if err := json.Unmarshal(text, &s); err != nil {
			panic(fmt.Sprintf("decode schema %s: %v", name, err))
		}
		list = append(list, s)
	}
	return list
})

// Read returns the contents of a schema file and whether it exists.
func Read(file string) ([]byte, bool) {
	text, err := files.ReadFile(file)
	return text, err == nil
}
