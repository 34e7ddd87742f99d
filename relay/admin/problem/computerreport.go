package problem

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/url"
	"slices"

	"hearth/relay/admin"
)

const (
	// idSize is the size of a [HashID] in bytes, before it is encoded.
	idSize = 8

	// MaxMassChanges limits a list of the IDs of mass changes.
	MaxMassChanges = 64
)

// HashID returns an opaque ID of 16 hexadecimal digits that depends only on parts.
func HashID(parts ...any) string {
	sum := sha256.Sum256(fmt.Appendln(nil, parts...))
	return hex.EncodeToString(sum[:idSize])
}

func isID(s string) bool {
	id, err := hex.DecodeString(s)
	return err == nil && len(id) == idSize
}

// MassChanges returns the IDs of the first [MaxMassChanges] mass changes in l.
func (l List) MassChanges() (ids []string) {
	for _, p := range l {
		if p.MassChangeID != "" && len(ids) < MaxMassChanges {
			ids = append(ids, p.MassChangeID)
		}
	}
	return ids
}

// ComputerReport tells a relay about the folders and phones of another data folder on its
// computer. It names nothing.
//
// A report uses the folder's access key, and needs write access. If the relay refuses that key,
// it refuses the report too, and does not learn of the problem.
type ComputerReport struct {
	Source      string              `json:"source"`                 // the [HashID] of the data folder
	Codes       []admin.ProblemCode `json:"codes,omitempty"`        // the current problems
	IfSilent    []admin.ProblemCode `json:"if_silent,omitempty"`    // replaces Codes when the reports end
	MassChanges []string            `json:"mass_changes,omitempty"` // the IDs of the first [MaxMassChanges] mass changes
}

// Query encodes r for a request.
func (r ComputerReport) Query() url.Values {
	query := url.Values{"source": {r.Source}, "mass_change": r.MassChanges}
	for _, code := range r.Codes {
		query.Add("code", string(code))
	}
	for _, code := range r.IfSilent {
		query.Add("if_silent", string(code))
	}
	return query
}

// ParseComputerReport decodes a [ComputerReport.Query]. It drops all codes but those of the surface [Computer],
// so that no text of the sender reaches the owner.
func ParseComputerReport(query url.Values) (ComputerReport, error) {
	r := ComputerReport{Source: query.Get("source"), Codes: ComputerCodes(query["code"])}
	r.IfSilent = ComputerCodes(query["if_silent"])
	r.MassChanges = query["mass_change"]
	if len(r.MassChanges) > MaxMassChanges {
		return ComputerReport{}, fmt.Errorf("a report can have at most %d mass changes", MaxMassChanges)
	}
	for _, id := range append([]string{r.Source}, r.MassChanges...) {
		if !isID(id) {
			return ComputerReport{}, fmt.Errorf("source and mass_change must have %d hexadecimal digits", 2*idSize)
		}
	}
	return r, nil
}

// ComputerCodes returns the distinct codes of the surface [Computer] among codes, in display order.
func ComputerCodes[S ~string](codes []S) (known []admin.ProblemCode) {
	for _, k := range Catalog {
		if k.On(Computer) && slices.Contains(codes, S(k.Code)) {
			known = append(known, k.Code)
		}
	}
	return known
}
