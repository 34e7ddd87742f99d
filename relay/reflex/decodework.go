package reflex

import (
	"encoding/json"
	"fmt"
	"strconv"

	"hearth/relay/reflex/rules"
	"hearth/relay/store"
)

const (
	// MaxWait is the longest wait for a run, in seconds. It equals the long poll limit,
	// which most proxies tolerate.
	MaxWait = 60

	// MaxLease is the longest lease, in seconds. A crashed worker blocks its run for that
	// long.
	MaxLease = 3600

	// maxClaimRules limits the rules named in a claim.
	maxClaimRules = 100
)

// Values of FieldError.Type that only worker messages use.
const (
	badFloat    = "float_type"
	tooFewItems = "too_short"
)

// DecodeClaim decodes a Claim. Like all Decode functions, it modifies body and returns
// errors as a *Rejection.
func DecodeClaim(body []byte) (c Claim, err error) {
	err = decodeObject(body, requiredField("worker", nameValue(&c.Worker, maxID)), optionalField("rules", ruleNamesValue(&c.Rules)),
		optionalField("wait", secondsValue(&c.Wait, MaxWait)), optionalField("lease", secondsValue(&c.Lease, MaxLease)))
	return c, err
}

// DecodeHeartbeat decodes a Heartbeat.
func DecodeHeartbeat(body []byte) (h Heartbeat, err error) {
	err = decodeObject(body, requiredField("epoch", uintValue(&h.Epoch, 0)))
	return h, err
}

// DecodeCheckpoint decodes a Checkpoint. It modifies body, and the result aliases it.
func DecodeCheckpoint(body []byte) (c Checkpoint, err error) {
	err = decodeObject(body, requiredField("epoch", uintValue(&c.Epoch, 0)), requiredField("step", nameValue(&c.Step, store.MaxRunText)),
		requiredField("state", rawValue(&c.State, store.MaxCheckpoint)))
	return c, err
}

// DecodeCompletion decodes a Completion. It modifies body, and the result aliases it.
func DecodeCompletion(body []byte) (c Completion, err error) {
	err = decodeObject(body, requiredField("epoch", uintValue(&c.Epoch, 0)), optionalField("output", rawValue(&c.Output, store.MaxOutput)))
	return c, err
}

// DecodeBreakdown decodes a worker's failure report.
func DecodeBreakdown(body []byte) (b Breakdown, err error) {
	err = decodeObject(body, requiredField("epoch", uintValue(&b.Epoch, 0)), requiredField("error", nameValue(&b.Error, store.MaxRunText)),
		optionalField("reason", textValue(&b.Reason)),
		optionalField("permanent", func(r *decoder, name string) { b.Permanent = r.boolean(name) }))
	return b, err
}

// DecodeRehearse decodes a dry run request without validating its rule. It modifies body,
// and the result aliases it.
func DecodeRehearse(body []byte) (a Rehearse, err error) {
	err = decodeObject(body, requiredField("rule", objectValue(&a.Rule)), optionalField("from_seq", uintValue(&a.FromSeq, 0)))
	return a, err
}

// decodeObject decodes an object that has only the given fields.
func decodeObject(body []byte, fields ...field) error {
	r, err := newDecoder(body)
	if err != nil {
		return err
	}
	if r.expectObject() {
		r.fields(fields...)
	}
	return r.rejection()
}

// ruleNamesValue decodes a list of rule names, or null for all rules.
func ruleNamesValue(to *[]string) func(*decoder, string) {
	return func(r *decoder, member string) {
		r.enter(member, 0)
		defer r.leave()
		switch r.Peek() {
		case 'n':
			r.Value()
			return
		case '[':
		default:
			r.Value()
			r.fail(badList, "must be a list or null")
			return
		}
		r.Open()
		for r.More() {
			if len(*to) == maxClaimRules {
				r.fail(tooManyItems, fmt.Sprintf("must list at most %d rules", maxClaimRules))
				r.SkipRest()
				return
			}
			var rule string
			nameValue(&rule, rules.MaxName)(r, strconv.Itoa(len(*to)))
			*to = append(*to, rule)
		}
		if len(*to) == 0 {
			r.fail(tooFewItems, "must not be empty; omit it to match all rules")
		}
	}
}

// secondsValue decodes a duration of 0 to limit seconds.
func secondsValue(to *float64, limit float64) func(*decoder, string) {
	return func(r *decoder, name string) {
		value := r.Value()
		if c := value[0]; c != '-' && (c < '0' || c > '9') {
			r.fail(badFloat, "must be a number", name)
			return
		}
		n, err := strconv.ParseFloat(string(value), 64)
		if err != nil || n < 0 || n > limit {
			r.fail(badRange, fmt.Sprintf("must be between 0 and %.0f seconds", limit), name)
			return
		}
		*to = n
	}
}

// rawValue decodes any value as compact raw JSON that can be embedded in an event.
func rawValue(to *json.RawMessage, limit int) func(*decoder, string) {
	return func(r *decoder, name string) {
		r.Peek()
		start := r.Offset
		end, deep := r.Pack(start)
		switch {
		case deep > 0:
			r.fail(badDepth, tooDeepMessage, name)
		case end-start > limit:
			r.fail(tooLong, fmt.Sprintf("must be at most %d bytes", limit), name)
		default:
			*to = r.Text[start:end:end]
		}
	}
}
