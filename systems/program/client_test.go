package program

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
)

// What is not acknowledged has an error, whether or not the client program gives one.
func TestProgramClientGivesReasons(t *testing.T) {
	for _, c := range []struct {
		answer programAnswer
		want   string
	}{
		{programAnswer{Outcome: history.Unknown}, "the client program gave no reason"},
		{programAnswer{Outcome: history.Failed}, "the client program gave no reason"},
		{programAnswer{Outcome: history.Failed, Error: "refused"}, "refused"},
		{programAnswer{Outcome: history.OK}, ""},
	} {
		op := reckon.Op{Kind: history.Write}
		new(programClient).applyAnswer(&op, c.answer)
		assert.Equal(t, c.answer.Outcome, op.Outcome, "%+v", c.answer)
		assert.Equal(t, c.want, op.Error, "%+v", c.answer)
	}
}

// A silent member holds up only those operations that the example client sends to it.
func TestExampleClientWaitsForOneMember(t *testing.T) {
	if _, err := exec.LookPath("python3"); err != nil && os.Getenv("CI") != "true" {
		t.Skip("the client is a Python program")
	}
	silent, err := net.Listen("tcp", "127.0.0.1:0") // the kernel accepts connections, and nobody answers
	require.NoError(t, err)
	defer silent.Close()
	serving := httptest.NewServer(http.NotFoundHandler())
	defer serving.Close()
	cmd := exec.Command("python3", testenv.Path("examples/program/client.py"), silent.Addr().String()+","+serving.Listener.Addr().String())
	cmd.Stderr = os.Stderr
	in, err := cmd.StdinPipe()
	require.NoError(t, err)
	out, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	defer func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}()
	const each = 200 // more than the client has threads
	var requests strings.Builder
	for id := range 2 * each {
		fmt.Fprintf(&requests, "{\"id\":%d,\"kind\":\"read\",\"key\":\"k\"}\n", id+1)
	}
	_, err = io.WriteString(in, requests.String())
	require.NoError(t, err)
	answers := bufio.NewScanner(out)
	for n := range each {
		var a programAnswer
		if !answers.Scan() {
			t.Fatalf("it ended after %d answers", n)
		}
		err := json.Unmarshal(answers.Bytes(), &a)
		require.NoError(t, err, "answer %d of %d through the member that serves", n+1, each)
		require.Equal(t, history.OK, a.Outcome, "answer %d of %d through the member that serves", n+1, each)
		require.Equal(t, serving.Listener.Addr().String(), a.Target,
			"answer %d of %d through the member that serves", n+1, each)
	}
}
