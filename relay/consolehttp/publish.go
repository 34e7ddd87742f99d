package consolehttp

import (
	"context"
	"net/http"

	"hearth/relay/console"
)

// maxPublishRequest limits the body of /publish, in bytes. It serves typed events.
const maxPublishRequest = 1 << 20

type publishRequest struct {
	Space string `json:"space"`
	Name  string `json:"name"`
	Event string `json:"event"`
}

type publishResponse struct {
	Position uint64 `json:"position"`
}

func publishRoutes(p console.Publisher) map[string]route {
	return map[string]route{
		"POST /publish": {serve: func(r *request) (any, error) {
			body, err := readBody[publishRequest](r, "event", maxPublishRequest)
			if err != nil {
				return nil, err
			}
			position, err := p.PublishEvent(r.Context(), console.StreamRef{Space: body.Space, Name: body.Name}, body.Event)
			if err != nil {
				return nil, &Refusal{Status: http.StatusConflict, Code: "change_refused", Message: err.Error()}
			}
			return publishResponse{position}, nil
		}},
	}
}

// PublishEvent implements [console.Publisher].
func (c *Client) PublishEvent(ctx context.Context, stream console.StreamRef, event string) (uint64, error) {
	response, err := post[publishResponse](ctx, c, "publish", publishRequest{stream.Space, stream.Name, event})
	return response.Position, err
}
