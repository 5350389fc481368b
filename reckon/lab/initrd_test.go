package lab

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"
)

// The archive has the directories above each file, first, and nothing of the time or the user.
func TestArchiveIsNormalised(t *testing.T) {
	var a, b bytes.Buffer
	require.NoError(t, writeArchive(&a, map[string][]byte{"bin/reckon": []byte("xyz"), "a/b/c": nil}))
	require.NoError(t, writeArchive(&b, map[string][]byte{"a/b/c": nil, "bin/reckon": []byte("xyz")}))
	if !bytes.Equal(a.Bytes(), b.Bytes()) || a.Len()%4 != 0 {
		t.Errorf("%d and %d bytes, which differ", a.Len(), b.Len())
	}
	at := 0
	for _, name := range []string{"a\x00", "a/b\x00", "a/b/c\x00", "bin\x00", "bin/reckon\x00", "dev/console\x00", "lab-init\x00", "TRAILER!!!\x00"} {
		i := bytes.Index(a.Bytes()[at:], []byte(name))
		if i < 0 {
			t.Fatalf("%q is missing, or too early", name)
		}
		at += i
	}
}
