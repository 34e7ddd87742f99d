package bucket

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"hearth/internal/base/cause"
)

const (
	ownerName = "hearth-owner.json"
	ownerNote = "This file ties the prefix to one data folder of a Hearth relay. Do not change or delete it."

	// maxOwnerSize is the read limit in bytes.
	maxOwnerSize = 4 << 10
)

// Purpose is what a prefix holds. The values are stored.
type Purpose string

// Purposes.
const (
	Backups Purpose = "backups"
	Content Purpose = "content"
)

// Owner is the content of a prefix's marker.
type Owner struct {
	Purpose Purpose `json:"purpose"`
	Relay   string  `json:"relay"`  // a restored or copied relay has the same ID
	Folder  string  `json:"folder"` // identifies the data folder, and differs in a copy of it
}

// Errors of [Client.CheckOwner].
var (
	ErrUnclaimed  = errors.New("the marker " + ownerName + " is missing")
	ErrOtherRelay = errors.New("the prefix belongs to another relay: choose another one")
	ErrOtherCopy  = cause.New("the prefix belongs to another copy of this relay", TakeOverHint)
)

// TakeOverHint is the remedy for [ErrOtherCopy].
const TakeOverHint = `if that one is out of use, choose "Take over" on the Backups screen or run "hearth takeover"`

// CheckOwner returns nil if the marker names the client's data folder and purpose. Every write
// calls it, so a relay stops at once when another one takes over. A request that is already on its
// way can still land. Conditional writes would not close that gap, because they test only the
// object that they write.
func (c *Client) CheckOwner(ctx context.Context) error {
	data, err := c.Read(ctx, ownerName, maxOwnerSize)
	if errors.Is(err, ErrNotFound) {
		return fmt.Errorf("%s: %w", c, ErrUnclaimed)
	}
	if err != nil {
		return err
	}

	var o Owner
	switch err := json.Unmarshal(data, &o); {
	case err != nil || o.Purpose != Backups && o.Purpose != Content:
		return fmt.Errorf("%s/%s is not a valid marker: check the endpoint, or delete the marker", c, ownerName)
	case o.Purpose != c.owner.Purpose:
		return fmt.Errorf("%s holds a relay's %s: choose another prefix for %s", c, o.Purpose, c.owner.Purpose)
	case o.Folder == c.owner.Folder:
		return nil
	case o.Relay == c.owner.Relay:
		return fmt.Errorf("%s: %w", c, ErrOtherCopy)
	}
	return fmt.Errorf("%s: %w", c, ErrOtherRelay)
}

// Claim writes the marker, whoever owns the prefix.
func (c *Client) Claim(ctx context.Context) error {
	data, err := json.MarshalIndent(struct {
		Note string `json:"note"`
		Owner
	}{ownerNote, c.owner}, "", "  ")
	if err != nil {
		return err
	}
	return c.put(ctx, ownerName, append(data, '\n'))
}
