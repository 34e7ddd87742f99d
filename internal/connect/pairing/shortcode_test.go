package pairing

import (
	"bytes"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/gtank/ristretto255"
)

func TestCPaceVector(t *testing.T) {
	decode := func(text string) []byte {
		b, err := hex.DecodeString(text)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	password := []byte("Password")
	channelID := decode("0b415f696e69746961746f720b425f726573706f6e646572")
	sessionID := decode("7e4b4791d6a8ef019b936c79fb7f2c57")
	if g := generator(password, channelID, sessionID).Bytes(); !bytes.Equal(g, decode("222b6b195fe84b1652badb6f6a3ae3d24341e7306967f0b8115b40d5698c7e56")) {
		t.Errorf("generator %x", g)
	}

	withScalar := func(text string) party {
		scalar, err := ristretto255.NewScalar().SetCanonicalBytes(decode(text))
		if err != nil {
			t.Fatal(err)
		}
		return newParty(password, channelID, sessionID, scalar)
	}
	a := withScalar("da3d23700a9e5699258aef94dc060dfda5ebb61f02a5ea77fad53f4ff0976d08")
	b := withScalar("d2316b454718c35362d83d69df6320f38578ed5984651435e2949762d900b80d")
	messages := lengthPrefixed(a.share, []byte("ADa"), b.share, []byte("ADb"))
	want := decode("b69effbf61b51d56401c0f65601abe428de8206feaaf0e32198896dcae7b35cd2b38950a39dfd5d4a79164614c2984f7daa460b588c1e80c3fa2068af7900447")
	for _, sides := range [][2]party{{a, b}, {b, a}} {
		if key, err := sides[0].sessionKey(sides[1].share, messages); !bytes.Equal(key, want) {
			t.Errorf("session key %x, %v", key, err)
		}
	}
}

func TestCheckCode(t *testing.T) {
	for _, text := range []string{"0123-4567", "01234567", " 0123 4567\n", "Ol23–4567", "０１２３ー４５６７", "۰۱۲۳−۴۵۶۷", "٠١٢٣\u3000٤٥٦٧", "०१२३४५६७"} {
		if short, _ := ParseShortCode(text); short.String() != "0123-4567" || CheckCode(text) != nil {
			t.Errorf("%q became %q: %v", text, short, CheckCode(text))
		}
	}
	for text, want := range map[string]string{
		exampleCode: "<nil>", exampleCode[1:]: "28 letters and digits, found 27", "": "8 digits, found 0", "1234-567": "8 digits, found 7",
		"1234-56789": "8 digits, found 9", "1234-5A78": "8 digits, or a long code", "1234.5678": "character '.'",
	} {
		_, isShort := ParseShortCode(text)
		if err := CheckCode(text); isShort || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q: short %t, error %v; want %q", text, isShort, err, want)
		}
	}
}

func TestExchange(t *testing.T) {
	short := ShortCode{[shortLen]byte([]byte("12345678"))}
	code, _ := NewCode(exampleID)
	device := short.initiate(exampleID)
	first, _ := short.Seal(exampleID, device.request(), code)
	if got, err := device.open(first); got != code {
		t.Fatalf("opened %v, %v", got, err)
	}

	second, _ := short.Seal(exampleID, device.request(), code)
	again := short.initiate(exampleID)
	if bytes.Equal(first.Share, second.Share) || bytes.Equal(device.sessionID, again.sessionID) || device.scalar.Equal(again.scalar) == 1 {
		t.Error("a scalar or session ID was reused")
	}

	typo := ShortCode{[shortLen]byte([]byte("12345679"))}
	response, _ := typo.Seal(exampleID, device.request(), code)
	if _, err := device.open(response); !errors.Is(err, ErrWrongCode) {
		t.Errorf("wrong digits: %v", err)
	}

	foreign, _ := NewCode(strings.Repeat("ab", 32))
	response, _ = short.Seal(exampleID, device.request(), foreign)
	if _, err := device.open(response); !strings.Contains(fmt.Sprint(err), "not for this relay") {
		t.Errorf("long code of another relay: %v", err)
	}

	for _, share := range [][]byte{nil, make([]byte, 32), bytes.Repeat([]byte{0xff}, 32), device.share[:31]} {
		request := ShortRequest{SessionID: device.sessionID, Share: share}
		_, sealErr := short.Seal(exampleID, request, code)
		_, openErr := device.open(ShortResponse{Share: share, SealedCode: first.SealedCode})
		for _, err := range []error{request.Validate(), sealErr, openErr} {
			if !errors.Is(err, errInvalidShare) {
				t.Errorf("share %x: %v", share, err)
			}
		}
	}
}

// serve returns the address of a server with the given identity.
func serve(t *testing.T, cert tls.Certificate, handler http.HandlerFunc) string {
	server := httptest.NewUnstartedServer(handler)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{cert}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// A server with another identity passes on the request and the relay's response unchanged.
func TestForwardedExchangeFails(t *testing.T) {
	relay, id := newIdentity(t)
	forwarder, _ := newIdentity(t)
	short := NewShortCode()
	code, _ := NewCode(id)
	answer := func(w http.ResponseWriter, r *http.Request) {
		var request ShortRequest
		json.NewDecoder(r.Body).Decode(&request)
		response, _ := short.Seal(id, request, code)
		json.NewEncoder(w).Encode(response)
	}

	if got, err := Fetch(t.Context(), serve(t, relay, answer), "", short); got != code {
		t.Errorf("from the relay: %v, %v", got, err)
	}
	if _, err := Fetch(t.Context(), serve(t, forwarder, answer), "", short); !errors.Is(err, ErrWrongCode) {
		t.Errorf("through the forwarder: %v", err)
	}
}

func TestRefusalIsEscaped(t *testing.T) {
	cert, _ := newIdentity(t)
	addr := serve(t, cert, func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"message":"a\u001b[2J\nb"}`, http.StatusUnauthorized)
	})
	if _, err := Fetch(t.Context(), addr, "", NewShortCode()); fmt.Sprint(err) != `a\u001b[2J\nb` {
		t.Errorf("got %q", err)
	}
}

// FuzzShortMessages reads its input as either message. Without the digits, neither yields the code.
func FuzzShortMessages(f *testing.F) {
	short := ShortCode{[shortLen]byte([]byte("12345678"))}
	code, _ := NewCode(exampleID)
	request := short.initiate(exampleID).request()
	response, _ := short.Seal(exampleID, request, code)
	for _, message := range []any{request, response, ShortResponse{Share: make([]byte, 32)}, nil} {
		seed, _ := json.Marshal(message)
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, message []byte) {
		var request ShortRequest
		if json.Unmarshal(message, &request) == nil && request.Validate() == nil {
			response, err := short.Seal(exampleID, request, code)
			if err != nil || bytes.Contains(response.SealedCode, []byte(code.String())) {
				t.Errorf("response %x, %v", response.SealedCode, err)
			}
		}

		var response ShortResponse
		if json.Unmarshal(message, &response) == nil {
			if _, err := short.initiate(exampleID).open(response); err == nil {
				t.Error("opened the response to another request")
			}
		}
	})
}
