package program

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon"
	"github.com/reckon-bench/reckon/systems/internal/systemtest"
)

const commandKey = `command: ["{here}/kv", "--id={name}", "--peers={peers}", "--wait={election_ms}"]`

const described = commandKey + `
peer: "{name}={addr}:7000"
environment: {MODE: "node-{number}"}
status: {url: "http://{addr}:8000/", leader: role=primary, term: epoch}
client: [python3, "{here}/client.py", "{targets}"]
target: "{addr}:8000"
`

// A description is recorded by its content, and read again from that it is the same.
func TestProgramIsRecorded(t *testing.T) {
	file := filepath.Join(t.TempDir(), "kv.yaml")
	require.NoError(t, os.WriteFile(file, []byte(described), 0o666))
	var first, again description
	require.NoError(t, first.Set(file))
	err := again.Set(first.String())
	assert.NoError(t, err)
	assert.Equal(t, first.String(), again.String())
	p := &program{description: again, electionTimeout: 1e9}
	member := func(n string) reckon.Member {
		return reckon.Member{Name: n, Addr: netip.MustParseAddr("10.1.0." + n[1:]), Dir: "/data/" + n}
	}
	c := p.Command(member("n2"), []reckon.Member{member("n1"), member("n2")})
	want := []string{filepath.Dir(file) + "/kv", "--id=n2", "--peers=n1=10.1.0.1:7000,n2=10.1.0.2:7000", "--wait=1000"}
	assert.Equal(t, want[0], c.Path)
	assert.True(t, slices.Equal(c.Args, want), "got %+v", c)
	assert.Equal(t, []string{"MODE=node-2"}, c.Env)
}

// Answers come in many forms, and fields of them by their paths.
func TestProgramReadsStates(t *testing.T) {
	const patroni = `{"members": [{"name": "n1", "role": "replica"}, {"name": "n2", "role": "leader", "timeline": 3}], "ok": true}`
	const mntr = "zk_version\t3.8.0-1, built on 2022\nzk_server_state\tleader\nzk_peer_state\tleading - broadcast\n"
	const info = "# Replication\r\nrole:master\r\nconnected_slaves:2\r\n"
	for _, c := range []struct {
		fields       statusFields
		answer, want string // want is the state, or part of the error
	}{
		{statusFields{Leader: "role=primary", Term: "epoch"}, `{"role": "primary", "epoch": 7.0}`, "{true true 7}"},
		{statusFields{Leader: "role=primary", Term: "epoch"}, `{"role": "replica", "epoch": 7}`, "{true false 7}"},
		{statusFields{Leader: "role=primary"}, `{"rôle": "primary", "a": {"b": [1, 2]}}`, `no "role"; it has a.b.0, a.b.1, rôle`},
		{statusFields{Leader: "role=primary"}, `{"role": "primary"}`, "{true true 0}"},
		{statusFields{Leader: "role"}, `{"role": "primary"}`, `"role" is "primary": want true or false, or role=VALUE`},
		{statusFields{Leader: "x.y", Ready: "x.n=3"}, `{"x": {"y": false, "n": 3.0}}`, "{true false 0}"},
		{statusFields{Leader: "x.y", Term: "x.n"}, `{"x": {"y": true, "n": "new"}}`, `"x.n" is "new", want a number`},
		{statusFields{Leader: "members.{name}.role=leader", Term: "members.{name}.timeline", Ready: "ok"}, patroni, "{true true 3}"},
		{statusFields{Leader: "members.0.role=leader"}, patroni, "{true false 0}"},
		{statusFields{Leader: "members.n3.role=leader"}, patroni, `no "members.n3.role"; it has members.n1.name, members.n1.role, members.n2.name, `},
		{statusFields{Leader: "zk_server_state=leader"}, mntr, "{true true 0}"},
		{statusFields{Leader: "role=master", Ready: "connected_slaves=2"}, info, "{true true 0}"},
		{statusFields{Leader: "a.b"}, `{"a.b": true}`, "{true true 0}"},
		{statusFields{Ready: "up"}, "up = false", "{false false 2}"},
		{statusFields{Ready: "up"}, "not available", `no "up"; it has not`},
		{statusFields{Ready: "up"}, "", `its answer is "": want JSON, or lines of a name and a value`},
		{statusFields{Ready: "up"}, `{"up": `, "its answer is not JSON: unexpected EOF"},
		{statusFields{}, "", "{true true 2}"},
	} {
		p := &program{description: description{Status: c.fields}}
		s, err := p.parseStatus([]byte(c.answer), reckon.Member{Name: "n2"})
		got := fmt.Sprint(struct {
			r, l bool
			t    uint64
		}{s.Ready, s.Leader, s.Term})
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%+v of %s: %s, want %s", c.fields, c.answer, got, c.want)
		}
	}
	// A field that a store leaves out while it has no value is missed only until it was there.
	p := &program{description: description{Status: statusFields{Leader: "meta.leader={name}"}}}
	for answer, want := range map[string]bool{`{"meta": {}}`: false, `{"meta": {"leader": "n2"}}`: true} {
		p.seen.everSeen("meta.leader", true)
		s, err := p.parseStatus([]byte(answer), reckon.Member{Name: "n2"})
		assert.NoError(t, err, answer)
		assert.Equal(t, want, s.Leader, answer)
	}
}

// A run takes the term 0 for none, so a store that begins with it counts from 1 there. Others keep their numbers.
func TestProgramTermsBeginAtOne(t *testing.T) {
	for _, c := range []struct{ epochs, want []uint64 }{{[]uint64{0, 1, 2}, []uint64{1, 2, 3}}, {[]uint64{1, 2, 7}, []uint64{1, 2, 7}}} {
		p := &program{description: description{Status: statusFields{Leader: "leader", Term: "epoch"}}}
		var got []uint64
		for _, epoch := range c.epochs {
			s, err := p.parseStatus(fmt.Appendf(nil, `{"leader": true, "epoch": %d}`, epoch), reckon.Member{Name: "n1"})
			require.NoError(t, err)
			got = append(got, s.Term)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("leaders of the epochs %v have the terms %v, want %v", c.epochs, got, c.want)
		}
	}
}

// A member is asked by HTTP, by a command, by a line over TCP, or only for a connection.
func TestProgramAsks(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				word := make([]byte, 4)
				_, _ = io.ReadFull(conn, word)
				fmt.Fprintf(conn, "asked:%s\n", word)
				if string(word) == "open" {
					_, _ = conn.Read(word)
				}
			}()
		}
	}()
	page := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/n1" {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		fmt.Fprint(w, `{"asked": "http"}`)
	}))
	defer page.Close()
	address := listener.Addr().String()
	for want, s := range map[string]statusFields{
		"http":                     {URL: page.URL + "/{name}"},
		"503 Service Unavailable":  {URL: page.URL + "/"},
		"mntr":                     {TCP: tcpQuestion{address, "mntr"}},
		"kept the connection open": {TCP: tcpQuestion{address, "open"}},
		"n1":                       {Command: []string{"echo", "asked={name}"}},
		"exit status 3: no such":   {Command: []string{"sh", "-c", "echo no such >&2; exit 3"}},
		"":                         {},
	} {
		patience := time.Minute
		if want == "kept the connection open" { // which shows only at the end
			patience = 2 * time.Second
		}
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		p := &program{description: description{Status: s, Target: address}}
		got, err := p.queryStatus(ctx, reckon.Member{Name: "n1"}, systemtest.Direct)
		cancel()
		a, _ := parseAnswer(got)
		value, _ := lookUpField(a, "asked")
		if err != nil {
			value = err.Error()
		}
		if s := fmt.Sprint(value); !strings.Contains(s, want) {
			t.Errorf("%+v: %s, want %s", s, value, want)
		}
	}
	p := &program{description: description{Target: "127.0.0.1:1"}}
	if s, err := p.Status(t.Context(), reckon.Member{Name: "n1"}, systemtest.Direct); err == nil {
		t.Errorf("nobody listens, and the member is %+v", s)
	}
}

// Settings have defaults, and other values by --program-set.
func TestProgramSettings(t *testing.T) {
	file := filepath.Join(t.TempDir(), "kv.yaml")
	text := "settings: {sync_interval: 2m, reads: 5}\n" + strings.Replace(described, "--id={name}", "{sync_interval}-{reads}", 1)
	require.NoError(t, os.WriteFile(file, []byte(text), 0o666))
	p := systemtest.New(t, "program", "--program="+file, "--program-set=sync_interval=always=").(*program)
	if got := p.Command(reckon.Member{Name: "n1"}, nil).Args[1]; got != "always=-5" {
		t.Errorf("got %q", got)
	}
	if err := p.Validate(reckon.Setting{}); err != nil {
		t.Error(err)
	}
	v, err := p.Version()
	assert.NoError(t, err)
	assert.Equal(t, "kv sync_interval=always=", v)
	p = systemtest.New(t, "program", "--program="+file, "--program-set=sync_intervall=always").(*program)
	err = p.Validate(reckon.Setting{})
	assert.EqualError(t, err, `--program-set: unknown setting "sync_intervall", did you mean "sync_interval"?; known: reads, sync_interval`)
}

// What is missing on the machine is named with its packages.
func TestProgramNeeds(t *testing.T) {
	p := &program{description: description{Needs: map[string]string{"sh": "dash", "/no/such.jar": "libzookeeper-java", "xyzzy": "default-jre-headless", "/no/other.jar": "libzookeeper-java"}}}
	_, err := p.Prepare(t.Context(), io.Discard)
	assert.EqualError(t, err, "the store needs /no/other.jar, /no/such.jar, xyzzy: apt-get install default-jre-headless libzookeeper-java")
	p = &program{description: description{User: "nobody-at-all"}}
	_, err = p.Prepare(t.Context(), io.Discard)
	assert.ErrorContains(t, err, "no user nobody-at-all")
}

// Programs are built once for what their build reads, wherever that is, and again when it changes.
func TestProgramBuilds(t *testing.T) {
	systemtest.EmptyCache(t)
	t.Setenv("GOFLAGS", "") // the test's own would do no harm
	here := filepath.Join(t.TempDir(), "stores")
	write := func(name, text string) {
		t.Helper()
		path := filepath.Join(here, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o777))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
	}
	const program = "package main\n\nimport \"example.com/lib/words\"\n\nfunc main() { println(`first`, words.Last()) }\n"
	const args = "package words\n\nimport \"embed\"\n\n//go:embed all:text\nvar files embed.FS\n\nfunc Last() string { b, _ := files.ReadFile(`text/last`); return string(b) }\n"
	write("go.mod", "module stores\n\ngo 1.22\n\nrequire example.com/lib v0.0.0\n\nreplace example.com/lib => ../lib\n")
	write("client/main.go", program)
	write("../lib/go.mod", "module example.com/lib\n\ngo 1.22\n")
	write("../lib/words/words.go", args)
	write("../lib/words/text/last", "last")
	built := func() string {
		t.Helper()
		dir, err := buildPrograms(t.Context(), map[string]string{"client": here + "/client"}, io.Discard)
		require.NoError(t, err)
		out, err := exec.Command(filepath.Join(dir, "client")).CombinedOutput()
		require.NoError(t, err)
		return dir + " " + string(out)
	}
	first := built()
	write("README.md", "no part of it")
	if again := built(); again != first {
		t.Errorf("%s, then %s", first, again)
	}
	for _, edit := range [][3]string{
		{"client/main.go", strings.Replace(program, "first", "second", 1), " second last\n"},
		{"../lib/words/text/last", "embedded", " second embedded\n"},
		{"../lib/words/words.go", strings.Replace(args, "string(b)", "string(b) + `!`", 1), " second embedded!\n"},
	} {
		write(edit[0], edit[1])
		if got := built(); !strings.HasSuffix(got, edit[2]) {
			t.Errorf("after an edit of %s: %s", edit[0], got)
		}
	}
	write("client/main.go", "package main\n\nfunc main() { printn(`second`) }\n")
	_, err := buildPrograms(t.Context(), map[string]string{"client": here + "/client"}, io.Discard)
	assert.ErrorContains(t, err, "undefined: printn")
	for source, want := range map[string]string{
		"example.com/x": "MODULE/PACKAGE@VERSION with a full version", "example.com/x@latest": "full version", "example.com/x@v1": "full version",
		t.TempDir(): "want the directory of a program in a Go module",
	} {
		_, err := buildPrograms(t.Context(), map[string]string{"x": source}, io.Discard)
		assert.ErrorContains(t, err, want, source)
	}
	t.Setenv("PATH", "") // without Go
	write("client/main.go", program)
	write("../lib/words/words.go", args)
	write("../lib/words/text/last", "last")
	if again := built(); again != first {
		t.Errorf("%s, and then without Go %s", first, again)
	}
}

// The descriptions that come with reckon are found where it is installed, in whichever way.
func TestReadyStores(t *testing.T) {
	for binary, file := range map[string]string{
		"reckon": "examples/stores/kv/kv.yaml", "bin/reckon": "examples/stores/kv/kv.yaml", "usr/bin/reckon": "usr/share/reckon/examples/stores/kv/kv.yaml",
	} {
		root := t.TempDir()
		for _, path := range []string{file, filepath.Dir(file) + "/other.yaml"} {
			require.NoError(t, os.MkdirAll(filepath.Join(root, filepath.Dir(path)), 0o777))
			require.NoError(t, os.WriteFile(filepath.Join(root, path), nil, 0o666))
		}
		all := bundledStores(filepath.Join(root, binary))
		assert.Len(t, all, 1, binary)
		assert.Equal(t, filepath.Join(root, file), all["kv"], binary)
	}
}

func TestProgramIsRefused(t *testing.T) {
	for change, want := range map[string]string{
		"command:>comand:":                                   `unknown key "comand", did you mean "command"?; known: name, settings, `,
		"leader:>leadr:":                                     `unknown key "leadr", did you mean "leader"?; known: url, command, tcp, ready, leader, term`,
		commandKey + ">command: kv --id={name}":              "line 1: want a list: [PROGRAM, ARGUMENT]",
		"[python3, \"{here}/client.py\">[{here}/client":      `a value with a brace needs quotes: "{here}/client"`,
		"\"{addr}:8000\">{addr}:8000":                        `a value with a brace needs quotes: "{addr}:8000"`,
		"leader: role=primary>leader: members.{name}.role=x": `a value with a brace needs quotes: "members.{name}.role=x"`,
		"\"{targets}\">--to={targets}":                       `a value with a brace needs quotes: "--to={targets}"`,
		commandKey + ">":                                     "command is missing: the program of a member and its arguments, as a list",
		"{targets}>{target}":                                 `did you mean "{targets}"`,
		"{peers}>{peer}":                                     `did you mean "{peers}"`,
		"target: \"{addr}:8000\">":                           "target is missing",
		"target: \"{addr}:8000>target: \"http://{addr}:8000": `target: "http://{addr}:8000": want {addr}:PORT`,
		"target: \"{addr}:8000>target: \"{addr}":             `target: "{addr}": want {addr}:PORT`,
		"leader: role=primary, >":                            "status.term only applies with status.leader",
		"environment:>settings: {dir: x}\nenvironment:":      "settings: \"dir\" is a built-in placeholder",
		"environment:>settings: {N1: x}\nenvironment:":       "settings: \"N1\": want a name of lower-case letters and _",
		"environment:>build: {a/b: x}\nenvironment:":         "build: \"a/b\": want the name of a program",
		"url:>command: [x], url:":                            "status: want one of url, command and tcp",
		"url: \"http://{addr}:8000/\", >":                    "status: want url, command or tcp",
	} {
		from, to, _ := strings.Cut(change, ">")
		file := filepath.Join(t.TempDir(), "kv.yaml")
		require.NoError(t, os.WriteFile(file, []byte(strings.Replace(described, from, to, 1)), 0o666))
		err := new(description).Set(file)
		assert.ErrorContains(t, err, want, change)
		assert.NotContains(t, err.Error(), "\n", change)
	}
	err := new(description).Set("zookeeper")
	assert.ErrorContains(t, err, "no examples beside", "a store without examples")
	err = new(description).Set("/dev/zero")
	assert.ErrorContains(t, err, "longer than", "a file without an end")
	err = new(description).Set("/no/such/file")
	assert.EqualError(t, err, "want a YAML file that describes a store: no such file or directory", "no file")
}

// A program that is not there is named with where it may be.
func TestProgramFinds(t *testing.T) {
	p := &program{description: description{Command: []string{"./no-such-store"}, Client: []string{"sh"}}}
	_, err := p.Prepare(t.Context(), io.Discard)
	assert.ErrorContains(t, err, "command: ")
	assert.ErrorContains(t, err, "{here}/FILE beside the description")
}

func TestUserCommandsNameScriptsAndSources(t *testing.T) {
	here := t.TempDir()
	for name, text := range map[string]string{
		"kv.yaml": described + `build: {tool: "{here}"}`, "go.mod": "module tool", "main.go": "package main",
	} {
		require.NoError(t, os.WriteFile(filepath.Join(here, name), []byte(text), 0o666))
	}
	var p program
	require.NoError(t, p.description.Set(filepath.Join(here, "kv.yaml")))
	got := slices.Concat(p.UserCommands([]reckon.Member{{Name: "n1"}, {Name: "n2"}})...)
	for _, want := range []string{here + "/kv", here + "/client.py", here + "/main.go", "--id=n2", "node-2"} {
		if !slices.Contains(got, want) {
			t.Errorf("got %q, want %q among them", got, want)
		}
	}
}
