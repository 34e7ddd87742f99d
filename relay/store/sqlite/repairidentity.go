package sqlite

import (
	"encoding/json"
	"slices"
	"time"

	"hearth/relay/protocol"
	"hearth/relay/store"
)

// recoverIdentities completes the streams whose identity is lost or altered, and is in no backup.
// The event stream_created has a copy. That event need not be verified, because the link of the
// stream's first entry proves the identity.
func (j *repairJob) recoverIdentities() error {
	streams := j.sortedStreams()
	unproved := slices.DeleteFunc(slices.Clone(streams), func(s *salvagedStream) bool { return s.verified.Seq() > 0 })
	if len(unproved) == 0 {
		return nil
	}

	for _, system := range streams {
		if system.Name != systemStream {
			continue
		}

		created, err := j.createdStreams(system)
		if err != nil {
			return err
		}
		for _, s := range unproved {
			if err := j.identify(s, created); err != nil {
				return err
			}
		}
	}
	return nil
}

// createdStreams returns the streams that the readable events of a system stream announce.
func (j *repairJob) createdStreams(system *salvagedStream) (list []store.Stream, err error) {
	err = j.eachSegment(system.key, 0, func(seg store.Segment) (bool, error) {
		for _, e := range decodableEntries(seg) {
			if s, ok := parseStreamCreated(e.Data); ok {
				s.Space = system.Space
				list = append(list, s)
			}
		}
		return true, nil
	})
	return list, err
}

// parseStreamCreated reports false for the envelope of any other event.
func parseStreamCreated(data []byte) (s store.Stream, ok bool) {
	var envelope struct {
		TS    time.Time `json:"ts"`
		Event struct {
			Type     string `json:"type"`
			Stream   string `json:"stream"`
			Holds    string `json:"holds"`
			Identity string `json:"identity"`
		} `json:"event"`
	}
	err := json.Unmarshal(data, &envelope)
	if err != nil || envelope.Event.Type != "stream_created" {
		return s, false
	}

	s.Name = envelope.Event.Stream
	s.CreatedAt = envelope.TS
	if envelope.Event.Holds == "events" {
		s.Kind = store.Events
	}
	s.Identity, err = protocol.ParseIdentity(envelope.Event.Identity)
	return s, err == nil && validName(s.Name)
}

// identify describes s as the candidate whose identity starts its chain, if any. An import can
// repeat an identity, so the name must fit too.
func (j *repairJob) identify(s *salvagedStream, candidates []store.Stream) error {
	first, found, err := readSegmentAt(j.stmts.segmentAt, s.key, 1)
	if err != nil || !found {
		return err
	}

	for _, c := range candidates {
		nameFits := s.Ref == c.Ref || s.Name == "" && !j.hasStream(c.Ref)
		if nameFits && follows(0, protocol.Genesis(c.Identity), first.body) {
			return j.describe(s, c)
		}
	}
	return nil
}

func (j *repairJob) hasStream(ref store.Ref) bool {
	for _, s := range j.streams {
		if s.Ref == ref {
			return true
		}
	}
	return false
}

// describe replaces the lost or altered description of s, and verifies its entries again.
func (j *repairJob) describe(s *salvagedStream, from store.Stream) error {
	s.Ref = from.Ref
	s.Kind = from.Kind
	s.Identity = from.Identity
	s.CreatedAt = from.CreatedAt
	return j.verifyFromStart(s)
}
