package streamhttp

import "hearth/relay/httpkit"

type endpoint struct {
	serve  func(*request) error
	action Action
}

// router serves the routes of docs/protocol/v1.md ("Requests") and docs/protocol/blobs.md.
var router = httpkit.NewRouter("", map[string]endpoint{
	"GET /v1/streams/{stream_id}/entries":  {(*request).read, Read},
	"POST /v1/streams/{stream_id}/entries": {(*request).write, Write},
	"GET /v1/wait":                         {(*request).wait, Wait},
	"GET /v1/limits":                       {(*request).limits, Other},
	"GET /health":                          {(*request).health, Other},
	"GET /metrics":                         {(*request).metrics, Other},

	"GET /blobs/v1/streams":                                  {(*request).listBlobStreams, Read},
	"PUT /blobs/v1/streams/{stream_id}/{identity}":           {(*request).enableBlobs, Write},
	"GET /blobs/v1/streams/{stream_id}/{identity}":           {(*request).listBlobs, Read},
	"PUT /blobs/v1/streams/{stream_id}/{identity}/{blob_id}": {(*request).putBlob, Write},
	"GET /blobs/v1/streams/{stream_id}/{identity}/{blob_id}": {(*request).getBlob, Read},
	"GET /blobs/v1/checks/{stream_id}/{identity}":            {(*request).checkBlobs, Read},
})
