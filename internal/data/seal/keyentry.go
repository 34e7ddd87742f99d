package seal

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"time"

	"golang.org/x/crypto/argon2"

	"hearth/internal/base/testhook"
)

// A lock is a key encrypted with a passphrase: magic, three KDF parameters, Unix time, salt,
// key ID, nonce, ciphertext, tag.
const (
	lockMagic   = "L\x01"
	saltSize    = 16
	kdfOffset   = len(lockMagic)
	saltOffset  = kdfOffset + 3*4 + 8
	keyIDOffset = saltOffset + saltSize
	nonceOffset = keyIDOffset + keyIDSize
	lockHeader  = nonceOffset + nonceSize
	lockSize    = lockHeader + KeySize + TagSize

	lockLabel         = "lacodda-seal/v1/locked"
	lockContext       = "efema/stream-key/v1"
	generationContext = "efema/key-entry/v1"
)

// MaxLaterKeys is the number of recent key entries on which a reader tries a passphrase. It limits
// the Argon2id work that a relay can cause.
const MaxLaterKeys = 8

// KDF holds Argon2id parameters.
type KDF struct{ MemoryKiB, Passes, Lanes uint32 }

// DefaultKDF holds the parameters that docs/protocol/entries.md prescribes for writers.
var DefaultKDF = KDF{MemoryKiB: 64 << 10, Passes: 3, Lanes: 4}

// Validate checks the bounds of the format. They prevent weak locks, and limit the work that
// a forged lock can cause.
func (p KDF) Validate() error {
	if p.MemoryKiB < 19<<10 || p.MemoryKiB > 1<<20 || p.Passes < 2 || p.Passes > 16 || p.Lanes < 1 || p.Lanes > 16 {
		return fmt.Errorf("invalid Argon2id parameters %+v: want 19 MiB to 1 GiB, 2 to 16 passes and 1 to 16 lanes", p)
	}
	return nil
}

func (p KDF) derive(passphrase string, salt []byte) []byte {
	if testhook.DeriveKey != nil {
		return testhook.DeriveKey(passphrase, salt, p.MemoryKiB, p.Passes, p.Lanes)
	}
	return argon2.IDKey([]byte(passphrase), salt, p.Passes, p.MemoryKiB, uint8(p.Lanes), KeySize)
}

// KeyEntry is a lock, followed by a sealed blob with its generation: the number of passphrase
// changes. The blob proves that the writer of the lock had the key.
type KeyEntry [lockSize + blobOverhead + 4]byte

// NewKeyEntry locks k with a passphrase. kdf must be valid.
func NewKeyEntry(k *Key, passphrase string, kdf KDF, generation uint32) KeyEntry {
	lock := k.lock(passphrase, kdf, time.Now(), random(saltSize), random(nonceSize))
	return k.keyEntry(lock, random(nonceSize), generation)
}

func (k *Key) lock(passphrase string, kdf KDF, now time.Time, salt, nonce []byte) []byte {
	header := []byte(lockMagic)
	for _, n := range []uint32{kdf.MemoryKiB, kdf.Passes, kdf.Lanes} {
		header = binary.BigEndian.AppendUint32(header, n)
	}
	header = slices.Concat(binary.BigEndian.AppendUint64(header, uint64(now.Unix())), salt, k.id, nonce)
	return newAEAD(kdf.derive(passphrase, salt)).Seal(header, nonce, k.secret[:], []byte(lockLabel+string(header)+lockContext))
}

func (k *Key) keyEntry(lock, nonce []byte, generation uint32) KeyEntry {
	return KeyEntry(k.seal(lock, nonce, binary.BigEndian.AppendUint32(nil, generation), append([]byte(generationContext), lock...)))
}

// IsKeyEntry reports whether data claims to be a key entry.
func IsKeyEntry(data []byte) bool { return len(data) > 0 && data[0] == lockMagic[0] }

// ParseKeyEntry checks the layout and the KDF parameters of a key entry.
func ParseKeyEntry(data []byte) (KeyEntry, error) {
	if len(data) != len(KeyEntry{}) || !bytes.HasPrefix(data, []byte(lockMagic)) {
		return KeyEntry{}, errFormat
	}
	e := KeyEntry(data)
	return e, e.kdf().Validate()
}

func (e KeyEntry) kdf() KDF {
	b := e[kdfOffset:]
	return KDF{binary.BigEndian.Uint32(b), binary.BigEndian.Uint32(b[4:]), binary.BigEndian.Uint32(b[8:])}
}

func (e KeyEntry) keyID() []byte { return e[keyIDOffset:nonceOffset] }

// Locks reports whether e claims to hold k.
func (e KeyEntry) Locks(k *Key) bool { return bytes.Equal(e.keyID(), k.id) }

// SameKey reports whether both entries claim to hold the same key.
func (e KeyEntry) SameKey(other KeyEntry) bool { return bytes.Equal(e.keyID(), other.keyID()) }

// Unlock returns the key, or nil if the passphrase is wrong.
func (e KeyEntry) Unlock(passphrase string) *Key {
	aead := newAEAD(e.kdf().derive(passphrase, e[saltOffset:keyIDOffset]))
	secret, err := aead.Open(nil, e[nonceOffset:lockHeader], e[lockHeader:lockSize], []byte(lockLabel+string(e[:lockHeader])+lockContext))
	if err != nil {
		return nil
	}
	if k := NewKey([KeySize]byte(secret)); e.Locks(k) {
		return k
	}
	return nil
}

// Generation authenticates e and returns its generation.
func (e KeyEntry) Generation(k *Key) (uint32, error) {
	plaintext, err := k.open(e[lockSize:], append([]byte(generationContext), e[:lockSize]...))
	if err != nil {
		return 0, err
	}
	return binary.BigEndian.Uint32(plaintext), nil
}
