// Generate renders the manual as HTML pages that a browser opens offline. Run it in the
// repository's root:
//
//	go run ./internal/manual/generate VERSION FOLDER
package main

import (
	"log"
	"os"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: generate VERSION FOLDER")
	}

	err := generate(os.DirFS("."), os.Args[1], os.Args[2])
	if err != nil {
		log.Fatalf("cannot render the manual: %v", err)
	}
}
