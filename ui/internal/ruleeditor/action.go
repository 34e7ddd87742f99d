package ruleeditor

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// JSON names of the actions that the form supports.
const (
	actionNotify  = "notify"
	actionWebhook = "webhook"
	actionPublish = "publish"
)

// methods lists the HTTP methods of a webhook, the default first.
var methods = []string{"POST", "PUT", "PATCH", "DELETE", "GET", "HEAD"}

// action holds the parameters of every kind, so that trying another kind loses no input.
type action struct {
	kind    string
	notify  notifyJSON
	publish publishJSON
	webhook webhookJSON

	headers, body string         // of the webhook, as typed
	priority      string         // of the alert, as JSON; empty for the default
	notifySource  jsontext.Value // the parsed parameters of notify, or nil

	endTitle, endText string     // of the alert at the end of a state, if the start has one too
	paired            notifyJSON // notify before splitEnd
}

type thenJSON struct {
	Action string         `json:"action"`
	Params jsontext.Value `json:"params"`
}

type notifyJSON struct {
	Title    string         `json:"title"` // empty selects the rule's name
	Text     string         `json:"text,omitempty"`
	Channels []string       `json:"channels,omitempty"`
	Priority jsontext.Value `json:"priority,omitzero"`
}

type webhookJSON struct {
	URL     string            `json:"url"`
	Method  string            `json:"method,omitempty"`
	Headers map[string]string `json:"headers,omitempty"`
	Body    jsontext.Value    `json:"body,omitzero"`
	RetryOn jsontext.Value    `json:"retry_on,omitzero"`
	FailOn  jsontext.Value    `json:"fail_on,omitzero"`
}

type publishJSON struct {
	Event struct {
		Type    string `json:"type"`
		Message string `json:"message,omitempty"`
	} `json:"event"`
	Stream string         `json:"stream,omitempty"`
	ID     jsontext.Value `json:"id,omitzero"`
}

// parseAction reports whether the form can show an action.
func parseAction(then thenJSON) (a action, ok bool) {
	a.kind = then.Action
	switch a.kind {
	case actionNotify:
		ok = decode(then.Params, &a.notify)
		a.notifySource = then.Params
		a.priority = string(a.notify.Priority)
	case actionPublish:
		// An empty message differs from none, and the form cannot tell them apart.
		ok = decode(then.Params, &a.publish) && equalJSON(then.Params, a.marshal().Params)
	case actionWebhook:
		w := &a.webhook
		ok = decode(then.Params, w) && isPlain(w.URL) && slices.Contains(methods, cmp.Or(w.Method, methods[0]))
		a.headers, a.body = formatHeaders(w.Headers), formatBody(w.Body)
		headers, _ := parseHeaders(a.headers)
		ok = ok && maps.Equal(headers, w.Headers)
	}
	return a, ok
}

func (a *action) marshal() thenJSON {
	switch a.kind {
	case actionWebhook:
		w := a.webhook
		w.URL = strings.TrimSpace(w.URL)
		w.Headers, _ = parseHeaders(a.headers)
		if a.bodyEdited() {
			w.Body = parseBody(a.body)
		}
		return thenJSON{a.kind, encode(w)}
	case actionPublish:
		p := a.publish
		p.Event.Type, p.Stream = strings.TrimSpace(p.Event.Type), strings.TrimSpace(p.Stream)
		return thenJSON{a.kind, encode(p)}
	default:
		return thenJSON{a.kind, a.notifyParams()}
	}
}

// notifyParams returns the parameters of notify. Unedited ones stay as written, because the
// form cannot tell an empty parameter from a missing one.
func (a *action) notifyParams() jsontext.Value {
	n := a.notify
	n.Priority = nil
	if a.priority != "" {
		n.Priority = jsontext.Value(a.priority)
	}
	params := encode(n)

	var source notifyJSON
	if decode(a.notifySource, &source) && slices.Equal(encode(source), params) {
		return a.notifySource
	}
	return params
}

// bodyEdited reports whether the body differs from the parsed one. An unedited body keeps
// its type, even if it is a string that looks like JSON.
func (a *action) bodyEdited() bool { return a.body != formatBody(a.webhook.Body) }

func (a *action) validate(m *mistakes) {
	switch a.kind {
	case actionPublish:
		m.require(a.publish.Event.Type, "then.params.event.type", "Enter an event type.")
	case actionWebhook:
		m.require(a.webhook.URL, "then.params.url", "Enter a URL.")
		if _, problem := parseHeaders(a.headers); problem != "" {
			m.add("then.params.headers", problem)
		}
		// Without a Content-Type, mistyped JSON would be sent as plain text.
		body := strings.TrimSpace(a.body)
		if a.bodyEdited() && strings.HasPrefix(body, "{") && !strings.HasPrefix(body, "{{") &&
			!jsontext.Value(body).IsValid() && !strings.Contains(strings.ToLower(a.headers), "content-type") {
			m.add("then.params.body", `Invalid JSON. Put fields in quotes, as in {"door": "{{event.door}}"}, or add a Content-Type header.`)
		}
	}
}

// parseHeaders reads one header per line. It also describes the first invalid line.
func parseHeaders(text string) (headers map[string]string, problem string) {
	headers = make(map[string]string)
	for i, line := range strings.Split(text, "\n") {
		if strings.TrimSpace(line) == "" {
			continue
		}
		name, value, ok := strings.Cut(line, ":")
		name, value = strings.TrimSpace(name), strings.TrimSpace(value)
		if !ok {
			problem = cmp.Or(problem, fmt.Sprintf("Write line %d as Name: value.", i+1))
		}
		if earlier, repeated := headers[name]; repeated { // RFC 9110, section 5.3
			value = earlier + ", " + value
		}
		headers[name] = value
	}
	return headers, problem
}

func formatHeaders(headers map[string]string) string {
	var lines []string
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		lines = append(lines, name+": "+headers[name])
	}
	return strings.Join(lines, "\n")
}

// parseBody returns a JSON object or list, a string, or nil for the default body.
func parseBody(text string) jsontext.Value {
	if strings.TrimSpace(text) == "" {
		return nil
	}
	if value := parseValue(text); value.Kind() == '{' || value.Kind() == '[' {
		return value
	}
	return encode(text)
}

func formatBody(body jsontext.Value) string {
	var text string
	if body == nil || decode(body, &text) {
		return text
	}
	return indent(body)
}
