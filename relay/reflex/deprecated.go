package reflex

import "hearth/relay/store"

// Happening is the former name of [SystemEvent].
//
// Deprecated: Use SystemEvent.
type Happening = SystemEvent

// Workshop is the former name of [WorkQueue].
//
// Deprecated: Use WorkQueue.
type Workshop = WorkQueue

// Analyst is the former name of [RuleInspector].
//
// Deprecated: Use RuleInspector.
type Analyst = RuleInspector

// Lead is the former name of [FrameHeader].
//
// Deprecated: Use FrameHeader.
type Lead = FrameHeader

// HappeningKinds is the former name of [SystemEventKinds].
//
// Deprecated: Use SystemEventKinds.
func HappeningKinds() []SystemEventKind { return SystemEventKinds() }

// HappeningType is the former name of [SystemEventType].
//
// Deprecated: Use SystemEventType.
func HappeningType(e SystemEvent) string { return SystemEventType(e) }

// Happenings is the former name of [SystemEvents].
//
// Deprecated: Use SystemEvents.
func Happenings() []SystemEvent { return SystemEvents() }

// HappeningJSON is the former name of [MarshalSystemEvent].
//
// Deprecated: Use MarshalSystemEvent.
func HappeningJSON(e SystemEvent) ([]byte, error) { return MarshalSystemEvent(e) }

// Owned is the former name of [IsReservedType].
//
// Deprecated: Use IsReservedType.
func Owned(name string) bool { return IsReservedType(name) }

// OwnEvents is the former name of [ReservedEvents].
//
// Deprecated: Use ReservedEvents.
func OwnEvents() map[string]any { return ReservedEvents() }

// Fact is the former name of [NewReservedEvent].
//
// Deprecated: Use NewReservedEvent.
func Fact(stream string, actor Actor, eventType string, members any, chain string, cause *Causation) (store.Fact, error) {
	return NewReservedEvent(stream, actor, eventType, members, chain, cause)
}
