package schema_test

import (
	"bytes"
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/santhosh-tekuri/jsonschema/v6"
	"github.com/stretchr/testify/require"

	"github.com/reckon-bench/reckon/reckon/check"
	"github.com/reckon-bench/reckon/reckon/history"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/results/judge/summary"
	"github.com/reckon-bench/reckon/results/resultstest"
)

const schemaFile = "docs/summary.schema.json"

func TestSchemaIsCurrent(t *testing.T) {
	t.Chdir(testenv.Path())
	golden.Check(t, schemaFile, string(generate(t, false)))
}

// strictValidator returns a function that validates a summary. It also refuses keys that the schema lacks.
func strictValidator(t *testing.T) func([]byte) error {
	t.Helper()
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(generate(t, true)))
	require.NoError(t, err)
	c := jsonschema.NewCompiler()
	require.NoError(t, c.AddResource("summary.schema.json", document))
	schema, err := c.Compile("summary.schema.json")
	require.NoError(t, err)
	return func(b []byte) error {
		value, err := jsonschema.UnmarshalJSON(bytes.NewReader(b))
		require.NoError(t, err)
		return schema.Validate(value)
	}
}

func TestSummariesMatchTheSchema(t *testing.T) {
	t.Chdir(testenv.Path())
	validate := strictValidator(t)
	scene := resultstest.Scene{Ops: 1000, Duration: 30 * time.Second, Seed: 1, Outage: 1300 * time.Millisecond}
	for name, run := range map[string]func() (*history.History, summary.Info){
		"leader": scene.Run, "no fault": scene.None, "many faults": scene.ManyFaults, "down": scene.Down,
		"regions": scene.Regions, "inconclusive": scene.Vanished,
		"empty": func() (*history.History, summary.Info) { return &history.History{}, summary.Info{} },
		"only workers": func() (*history.History, summary.Info) {
			h, info := scene.Run()
			h.Ops = nil
			h.Passes = resultstest.Worked()
			return h, info
		},
	} {
		h, info := run()
		b, err := json.Marshal(summary.Of(h, info, []check.Result{resultstest.StaleRead(), resultstest.Checks[1]}))
		require.NoError(t, err)
		if err := validate(b); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := validate([]byte(`{"strikes": [{"worst": {"during": {"": {"p99_all_ms": null}}}}]}`)); err != nil {
		t.Errorf("an unbounded value of a fault: %v", err)
	}
	for _, wrong := range []string{
		`{"verdict": 1}`, `{"ops": null}`, `{"latency_ms": {"all": {"p98": 1}}}`, `{"checks": [{"verdict": "fine"}]}`,
	} {
		if validate([]byte(wrong)) == nil {
			t.Errorf("the schema accepts %s", wrong)
		}
	}
}

func TestManualsExampleMatchesTheSchema(t *testing.T) {
	t.Chdir(testenv.Path())
	page, err := os.ReadFile("docs/reference/files.md")
	require.NoError(t, err)
	_, example, found := strings.Cut(string(page), "```jsonc\n")
	if !found {
		t.Fatal("docs/reference/files.md has no annotated summary.json")
	}
	example, _, _ = strings.Cut(example, "```")
	require.NoError(t, strictValidator(t)(regexp.MustCompile(`(?m)\s//.*$`).ReplaceAll([]byte(example), nil)))
}
