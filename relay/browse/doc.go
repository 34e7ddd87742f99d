// Package browse reads, searches, decrypts and saves the entries or events of a stream.
//
// The window and the commands iterate with a [Reader]. The relay answers each of the reader's
// bounded scans with a [Collector]. An unlocked reader fetches every entry and matches in its
// own process, so the relay learns neither the key nor the words. A search or a chart checks
// the hash chain only for the entries that it shows.
//
// # Terms
//
// A record ([Record]) is an entry or an event. Its content is the event without its envelope, the
// decrypted item, or else the stored bytes. A row ([Row]) is the content as one short line, and
// a cell ([Cell]) is the value of a field that has its own column. A display ([Display]) is the whole
// content as the opened entry shows it.
//
// A document is content with its recognized syntax: JSON, CBOR, text or binary. A field is one
// value in a document. Its path joins the nested names with dots, as in ENERGY.Power.
//
// A query ([Query]) selects records by search, type, actor, time and position. A match is a record
// that the query selects.
//
// A search is the text that the user types. It consists of words and terms, which must all hold. A
// word may occur anywhere in a path or value. A term is a phrase in quotes, or a test of a field
// such as celsius>30. A JSON member with its brackets and comma is one term. A condition evaluates
// one term.
//
// A group ([Group]) holds the matches that have one value in a field.
//
// A scan is one request to the relay, which examines a bounded range of positions. A page ([Page])
// is one step of a reader's iteration, and holds decoded matches of a scan.
//
// A summary ([Summary]) holds the groups and the chart's lines of a query. It grows in rounds, each
// of which reads two ranges of positions at once. A [Reducer] turns each scan of a range into counts,
// points and a few rows. It runs in the relay, or in the reader if the relay lacks the key or the source cannot reduce.
//
// A reading is what a match has in the charted field: a value, a gap or a skipped value. A value is a
// number or a state, and a gap is null or a word for "offline". A report is a value or a gap with its
// time. A value lasts until the next report of its group, and for at most seven days. A value that
// lasts into a period from the days before it is carried. A timeline holds the reports of one group.
//
// The numbers ([StatsRow]) of a field are the count, the extremes and both means of its values, for a
// group or for an hour, day or month. A change is a match whose value differs from the previous
// value of its group, and a repeat is any other match with a value.
//
// The prefilter rules out most records by their bytes, without parsing them. A candidate is a
// record that has passed the prefilter, and that the matcher tests in full.
//
// A block is [BlockSize] consecutive positions. The relay keeps a digest ([Digest]) of each full block,
// with which a scan skips the block, or counts its types. A digest also has a table of the block's
// values and times, which a reducer reads instead of the entries. Digests change no answer, so whatever the
// matcher learns to find, [DigestBuilder] must add too.
//
// Folded text has one letter case and composed accents. A search compares only folded text.
//
// A reader is unlocked if it has the stream's key. A key entry holds that key, encrypted with a
// passphrase; an item is an entry that the key encrypts.
//
// # Laws
//
// A record matches if each word and each complete term matches by itself. Their order does not
// matter. A record with the field a never matches both a=b and a!=b. A property test holds each law.
//
// # Which field a term tests
//
// A term tests the field whose whole path is the term's name. Only if there is no such field does
// it test the fields whose paths end with the name. So room=attic does not match
// {"room":"hall","door":{"room":"attic"}}. There are two exceptions:
//
//   - A term with a number passes over a whole path that holds a word. So power>100 matches
//     {"POWER":"ON","ENERGY":{"Power":120}}.
//   - A member with a comma or bracket matches at any depth, because a copied line does not show its
//     depth. So `"id": 2,` matches {"id":1,"box":{"id":2}}, and `"id": 2` does not.
//
// In a text, a term tests the pairs that are written as name=value, as a log line has them.
// In a list, one matching element is enough. In a record without the field, the term is a phrase
// of whole words. celsius=21 matches the number 21.0, but version=1.10 does not match the string
// "1.1". The operators < and > also compare a string such as "21.5", and ISO 8601 dates.
package browse
