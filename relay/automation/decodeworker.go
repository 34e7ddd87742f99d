package automation

import (
	"strconv"

	"hearth/relay/automation/rules"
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
		optionalField("permanent", func(d *decoder, name string) { b.Permanent = d.boolean(name) }))
	return b, err
}

// DecodeDryRun decodes a dry run request without validating its rule. It modifies body,
// and the result aliases it.
func DecodeDryRun(body []byte) (a DryRunRequest, err error) {
	err = decodeObject(body, requiredField("rule", objectValue(&a.Rule)), optionalField("from_seq", uintValue(&a.FromSeq, 0)))
	return a, err
}

// decodeObject decodes an object that has only the given fields.
func decodeObject(body []byte, fields ...field) error {
	d, err := newDecoder(body)
	if err != nil {
		return err
	}
	if d.expectObject() {
		d.fields(fields...)
	}
	return d.rejection()
}

// ruleNamesValue decodes a list of rule names, or null for all rules.
func ruleNamesValue(to *[]string) func(*decoder, string) {
	return func(d *decoder, member string) {
		d.enter(member, 0)
		defer d.leave()
		if d.null() {
			return
		}
		isList := d.list("a list or null", maxClaimRules, "rules", func(i int) {
			var rule string
			nameValue(&rule, rules.MaxName)(d, strconv.Itoa(i))
			*to = append(*to, rule)
		})
		if isList && len(*to) == 0 {
			d.fail(tooFewItems, "must not be empty; omit it to match all rules")
		}
	}
}
