package browse

import (
	"sync"

	"hearth/relay/admin"
)

// maxCachedBytes limits the data in a rowCache. A summary fetches further rows again.
const maxCachedBytes = 8 << 20

// rowCache holds the newest match of each group. It is safe for concurrent use.
type rowCache struct {
	mu   sync.Mutex
	rows map[admin.GroupKey]admin.ScanMatch
	size int
}

// put keeps a match if it is the newest of its group, and fits.
func (c *rowCache) put(key admin.GroupKey, m admin.ScanMatch) {
	c.mu.Lock()
	defer c.mu.Unlock()

	old := c.rows[key]
	size := c.size - len(old.Data) + len(m.Data)
	if m.Position > old.Position && size <= maxCachedBytes {
		c.rows[key] = m
		c.size = size
	}
}

// get returns the newest match of a group. A cache that is half full drops that match, to make
// room for rows that are still unread.
func (c *rowCache) get(g *Group) (m admin.ScanMatch, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	m, ok = c.rows[g.Key]
	if c.size > maxCachedBytes/2 {
		delete(c.rows, g.Key)
		c.size -= len(m.Data)
	}
	return m, ok && m.Position == g.Newest
}
