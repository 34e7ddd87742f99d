package seal

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"hash/crc32"
	"slices"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
)

var cheap = KDF{19 << 10, 2, 1}

func unhex(t *testing.T, text string) []byte {
	b, err := hex.DecodeString(text)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// The key, and the entries in the next two tests, were produced by efema 0.9.0.
const knownKey = "37b8f2437063d80dd334b1b3e56f8f34da283fbd7155adddb7e1d761f7f77ee5"

func TestKnownKeyEntry(t *testing.T) {
	const passphrase = "another passphrase"
	want := KeyEntry(unhex(t, "4c01000100000000000300000004000000006b0cb8e8e124093baba6101e1bc62aa454aa4abb384d2c47b260e1d1109f9448e4233d55f31d25c212"+
		"9ae1cf72d7fe8512092659c62e1abe94257f70b1b61dd8ec07021756a749852db443cf4290060c92db87ef101dc8e6d5f5ecf5a78ea3764a4f1b10"+
		"5301384d2c47b260e1d1de4fcafa8d411558200a853a96a1e83568b0d27a24aaf8aa963d5574f4b976145ba5fb17b3199bec7eded957"))
	k := want.Unlock(passphrase)
	if k == nil || !bytes.Equal(k.Secret(), unhex(t, knownKey)) {
		t.Fatalf("Unlock = %v", k)
	}
	if got, err := want.Generation(k); got != 1 || err != nil {
		t.Errorf("Generation = %d, %v; want 1", got, err)
	}
	lock := k.lock(passphrase, KDF{64 << 10, 3, 4}, time.Unix(1795995880, 0), want[22:38], want[46:70])
	if got := k.keyEntry(lock, want[128:152], 1); got != want {
		t.Errorf("key entry = %x, want %x", got, want)
	}
}

func TestKnownItems(t *testing.T) {
	const text = "in a later epoch"
	s := Sealer{Key: NewKey([KeySize]byte(unhex(t, knownKey))), Device: Device(unhex(t, "404ac719a50e8620a6c4719268c9ccda")), Epoch: 70000}
	raw := unhex(t, "5301384d2c47b260e1d1d8b9dafe7d27771b46cca22819e8ab99c6cc0085c615f5bb9c8ed54b30fa4c07612117b259031f417e8fff63a56b2b515d"+
		"a64b549fc535af66dad8255ac8f763cb47ee5cbdc81cf1a7e5")
	if got := s.seal(raw[10:34], []byte(text)); !bytes.Equal(got, raw) {
		t.Errorf("entry = %x, want %x", got, raw)
	}
	if item, device, err := s.Key.OpenItem(raw, s.Epoch); string(item) != text || device != s.Device {
		t.Errorf("OpenItem = %q, %x, %v", item, device, err)
	}

	// Encoders differ in their output, so this entry is only read.
	compressed := unhex(t, "5301384d2c47b260e1d11654dc6a8b3ae1bd97d16906a6c258e3bd7542a0776d58c1a9938e01b695fe58336923f2b5ba3e00c6ab727809b8293a8c"+
		"af6febea41b6d0d9d29fb6bd314a768ab056b7a8fc7a168a23a3b5924408f91c0bdc274c46f6f6fddf581568d2888c9078018294fd6b7f522c5bce"+
		"f080956a76ae0ad5fc")
	item, _, err := s.Key.OpenItem(compressed, 1)
	if len(item) != 1200 || crc32.ChecksumIEEE(item) != 0x441e1ca5 {
		t.Errorf("OpenItem = %q, %v", item, err)
	}
}

func TestEveryByteIsAuthenticated(t *testing.T) {
	k := GenerateKey()
	entry := (&Sealer{Key: k}).Seal([]byte("item"))
	for i := range entry {
		changed := bytes.Clone(entry)
		changed[i]++
		if _, _, err := k.OpenItem(changed, 0); err == nil {
			t.Errorf("accepted an item with byte %d changed", i)
		}
	}
	if _, _, err := k.OpenItem(entry, 1); err == nil {
		t.Error("accepted an item in another epoch")
	}
	keyEntry := NewKeyEntry(k, "p", cheap, 0)
	for i := range keyEntry {
		changed := keyEntry
		changed[i]++
		if _, err := changed.Generation(k); err == nil {
			t.Errorf("accepted a key entry with byte %d changed", i)
		}
	}
}

func TestKDFBounds(t *testing.T) {
	e := KeyEntry{'L', 1}
	for kdf, valid := range map[KDF]bool{
		cheap: true, {1 << 20, 16, 16}: true,
		{19<<10 - 1, 2, 1}: false, {19 << 10, 1, 1}: false, {19 << 10, 2, 0}: false,
		{1<<20 + 1, 16, 16}: false, {1 << 20, 17, 16}: false, {1 << 20, 16, 17}: false, {1 << 20, 16, 257}: false,
	} {
		binary.Encode(e[kdfOffset:], binary.BigEndian, kdf)
		if _, err := ParseKeyEntry(e[:]); (err == nil) != valid {
			t.Errorf("%+v: error %v, want valid = %t", kdf, err, valid)
		}
	}
}

// zeroFrame returns a frame of size zeros, in run-length blocks, that declares another size.
func zeroFrame(declared uint64, size int) []byte {
	frame, _ := (&zstd.Header{SingleSegment: declared > 0, FrameContentSize: declared, WindowSize: 1 << 20}).AppendTo(nil)
	for size > 0 {
		n := min(size, 1<<10)
		header := uint32(n<<3 | 2)
		size -= n
		if size == 0 {
			header |= 1
		}
		frame = binary.LittleEndian.AppendUint32(frame, header)
	}
	return frame
}

func TestDecompressionBounds(t *testing.T) {
	if item, err := decompress(zeroFrame(maxExpanded, maxExpanded)); len(item) != maxExpanded || err != nil {
		t.Errorf("largest item: %d bytes, %v", len(item), err)
	}
	for name, frame := range map[string][]byte{
		"too large":   zeroFrame(maxExpanded+1, maxExpanded+1),
		"huge claim":  zeroFrame(1<<60, 1),
		"no size":     zeroFrame(0, 2048),
		"understated": zeroFrame(2048, 1<<20),
		"overstated":  zeroFrame(4096, 2048),
		"two frames":  bytes.Repeat(zeroFrame(2048, 2048), 2),
	} {
		if item, err := decompress(frame); err == nil {
			t.Errorf("%s: expanded to %d bytes", name, len(item))
		}
	}
}

func FuzzItem(f *testing.F) {
	f.Add([]byte{})
	f.Add(make([]byte, minCompressed))
	f.Add(slices.Concat([]byte{itemFormat}, make([]byte, len(Device{})), []byte{codecZstd}, zeroFrame(2048, 2048)))
	k := NewKey([KeySize]byte{})
	f.Fuzz(func(t *testing.T, data []byte) {
		if _, _, err := k.OpenItem(bytes.Clone(data), 0); err == nil {
			t.Error("accepted a forged entry")
		}
		// A writer with the key controls the plaintext.
		if item, _, _ := k.OpenItem(k.seal(nil, make([]byte, nonceSize), data, itemContext(0)), 0); len(item) > maxExpanded {
			t.Errorf("expanded to %d bytes", len(item))
		}
		entry := (&Sealer{Key: k, Compress: true}).Seal(data)
		if item, _, err := k.OpenItem(entry, 0); err != nil || !bytes.Equal(item, data) || len(entry) > len(data)+blobOverhead+itemHeader {
			t.Errorf("round trip through %d bytes = %x, %v", len(entry), item, err)
		}
	})
}

func FuzzKeyEntry(f *testing.F) {
	k, nonce := NewKey([KeySize]byte{}), make([]byte, nonceSize)
	valid := k.keyEntry(k.lock("p", cheap, time.Unix(0, 0), make([]byte, saltSize), nonce), nonce, 0)
	f.Add(valid[:])
	f.Fuzz(func(t *testing.T, data []byte) {
		e, err := ParseKeyEntry(data)
		if err == nil {
			_, err = e.Generation(k)
		}
		if (err == nil) != bytes.Equal(data, valid[:]) {
			t.Errorf("error = %v", err)
		}
	})
}
