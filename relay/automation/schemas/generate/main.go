// Command generate writes the reflexr.v1 JSON Schemas, the OpenAPI document and the MCP
// tool schemas from the Go types and their comments. It must run in the schemas
// directory.
package main

import (
	"log"
	"os"
	"path/filepath"
)

func main() {
	if err := write(); err != nil {
		log.Fatal(err)
	}
}

// write writes all generated files and removes obsolete schemas.
func write() error {
	files, err := generate()
	if err != nil {
		return err
	}
	old, err := filepath.Glob("*.json")
	if err != nil {
		return err
	}
	for _, path := range old {
		if _, ok := files[path]; ok {
			continue
		}
		if err := os.Remove(path); err != nil {
			return err
		}
	}
	for path, text := range files {
		if err := os.WriteFile(path, text, 0o600); err != nil {
			return err
		}
	}
	return nil
}
