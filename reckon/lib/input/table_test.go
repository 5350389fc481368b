package input

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// shown returns the table with | between the cells.
func shown(t *Table) string {
	var rows []string
	for _, r := range t.Rows {
		rows = append(rows, strings.Join(r.cells, "|"))
	}
	return strings.Join(rows, "\n")
}

func read(content string) (string, error) {
	t, err := Read([]byte(content))
	if err == nil {
		err = t.Numbers(t.Rows, func(int) bool { return false })
	}
	if err != nil {
		return "", err
	}
	return shown(t), nil
}

// The same table, as people and their programs write it.
func TestForms(t *testing.T) {
	const want = "rtt|a b|c\na b||0.5\nc|1234.5"
	for _, content := range []string{
		"rtt,a b,c\na b,,0.5\nc,1234.5,\n",
		"rtt;a b;c\na b;;0,5\nc;1.234,5;\n",
		"rtt\ta b\tc\na b\t\t0,5\nc\t1 234,5\t",
		"rtt;a b;c\na b;;0.5\nc;1'234.5;\n",
		"rtt;a b;c\na b;;5E-1\nc;1,2345E+03;\n",
		"sep=;\r\nrtt;a b;c\r\na b;;0.5\r\nc;1234.5;\r\n",
		"rtt,a b,c\r\ra b,,0.5\rc,1234.5,\r",
		"# measured, by ping, in May, at night\n,,,\nrtt, a  b ,,c\n,,,\na\u00a0b,,,0.5\n\"c\",\"1,234.5\",,\n,,,\n",
		"```csv\nrtt,a b,c\na b,,０.５\nc,1234.5\n```\n",
	} {
		got, err := read(content)
		assert.Equal(t, want, got, "%q", content)
		assert.NoError(t, err, "%q", content)
	}
}

func TestNumbers(t *testing.T) {
	for _, c := range []struct{ given, want string }{
		{"a;1,234;0,5", "a|1.234|0.5"},
		{"a;1,234;0.5", "a|1234|0.5"},
		{"a;1.234;0,5", "a|1234|0.5"},
		{"a,1.234,20", "a|1.234|20"},
		{"a;1.234;20.250", "a|1.234|20.250"}, // a program writes all numbers with three decimals
		{"a;12,5 ms;3", "a|12.5ms|3"},
		{"a;1,5e3;3", "a|1500|3"},
		{"12,5\n13\n", "12.5\n13"},
		{"12,5 # late, very\n13\n", "12.5\n13"},
		{"1,10\n2,12\n3,11\n", "1|10\n2|12\n3|11"}, // a counter
		{"# seq, delay\n0,10\n1,12\n3,11\n4,9\n", "0|10\n1|12\n3|11\n4|9"},
		{"1,10\n2,12\n", "1|10\n2|12"},
		{"n,delay\n1,10\n2,12\n", "n|delay\n1|10\n2|12"},
		{"delay\n1,10\n2,12\n3,11\n", "error: line 1: there is one heading, but the rows begin with a row number"},
		{"May\nrtt\n0,10ms\n1,12ms\n-\n", "error: line 2: there is one heading"},
		{"rtt\n1,10.5\n2,\n3,11.5\n", "error: line 1: there is one heading"},
		{"rtt\n1;10\n2;12\n", "error: line 1: there is one heading"},
		{"rtt\n1\n2\n3\n", "rtt\n1\n2\n3"},
		{"rtt\n1,10\n1,12\n2,11\n", "rtt\n1.10\n1.12\n2.11"},
		{"10,5\n11,2\n12,7\n", "10.5\n11.2\n12.7"},
		{"1,5\n12,3\n40,1\n", "1.5\n12.3\n40.1"},
		{"delay\n1,5\n2,5\n3,5\n", "delay\n1.5\n2.5\n3.5"},
		{"a;10.0.0.1;2024-01-02;3,x", "a|10.0.0.1|2024-01-02|3,x"},
		{"a;1.234.567;2", "a|1234567|2"},
		{"a;1,234;20", "error: line 1: cells are separated by ;, and 1,234 is ambiguous: write 1234 for a whole number, or 1.2340 for a fraction"},
		{"a;1.234;20", "error: line 1: cells are separated by ;, and 1.234 is ambiguous: write 1234 for a whole number, or 1.2340 for a fraction"},
		{"a\t1.234\t20", "error: line 1: cells are separated by tabs, and 1.234 is ambiguous"},
		{"1,234\n", "error: line 1: 1,234 is ambiguous"},
		{"a;1.5;2,5", "error: 1.5 has a decimal point, and 2,5 a decimal comma"},
	} {
		got, err := read(c.given)
		if err != nil {
			got = fmt.Sprint("error: ", err)
		}
		if got != c.want && !(err != nil && strings.HasPrefix(got, c.want)) {
			t.Errorf("%q is %q, want %q", c.given, got, c.want)
		}
	}
}

// What an error asks for is taken.
func TestWantedNumbers(t *testing.T) {
	for given, want := range map[string]string{"a;1234;20": "a|1234|20", "a;1.2340;20": "a|1.2340|20"} {
		got, err := read(given)
		assert.Equal(t, want, got, "%q", given)
		assert.NoError(t, err, "%q", given)
	}
}

func TestOtherKinds(t *testing.T) {
	for given, want := range map[string]string{
		"PK\x03\x04\x14\x00": "a spreadsheet's own file",
		"<table><tr>":        "a web page",
		"a,\"b\nc":           "line 2: ",
		"a,\x1b[32mb":        "control characters",
		"a,М\xEE\xF1":        "line 1 has the byte 0xEE",
	} {
		got, err := read(given)
		assert.ErrorContains(t, err, want, "given %q, got %q", given, got)
	}
}

func TestHeadings(t *testing.T) {
	for given, want := range map[string]string{
		"Latency (ms)": "latency ms", "latency_ms": "latency ms", "Loss %": "loss %", "Loss[%]": "loss %", "RATE": "rate ",
		"Time in seconds": "time s", "rate (Mbit/s)": "rate mbit", "delay, µs": "delay us", "rtt": "rtt ", "ms": "ms ", "regions": "regions ",
	} {
		if name, unit := Heading(given); name+" "+unit != want {
			t.Errorf("%s is %q in %q, want %q", given, name, unit, want)
		}
	}
}

func TestNamedUnits(t *testing.T) {
	for line, want := range map[string]string{
		"Round trips in seconds, measured in May": "s",
		"RTT [µs], p99 μs, micro-seconds":         "us us us",
		"between hosts (us), in us, rtt_us":       "us us us",
		"Time in ms, delay (s), Mbps, kbit/s":     "ms s mbit kbit",
		"RTT us; latency, us; unit=us":            "us us us",
		"NANOSECONDS":                             "ns",
		"Ping over 60 seconds, 0.5 s or 3ms":      "",
		"Latency in US, in us-east: eu, us":       "",
		"Bob's second ping, a bit late. Ask us.":  "",
	} {
		if got := strings.Join(namedUnits(line), " "); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}

func TestOneWayInAColumnNameContradictsRoundTrips(t *testing.T) {
	table, err := Read([]byte("# OneWayDelay\n,a,b\na,0,9\nb,9,0\n"))
	require.NoError(t, err)
	if err := table.CheckDirection(table.Rows[0], false, ""); err == nil {
		t.Error("got no error, want one that quotes the comment")
	}
}

// FuzzTable holds that numbers keep their value once they are plain.
func FuzzTable(f *testing.F) {
	for _, s := range []string{"a;1,5;2\n", "sep=\t\n1\t2", "a,\"1,234.5\"\n", "12,5\n1", "# x\n,,\n,1.234,\n", "\xFF\xFEa\x00;\x00"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		one, err := Read(b)
		if err != nil || one.Numbers(one.Rows, func(int) bool { return false }) != nil {
			return
		}
		before := shown(one)
		one.separator = ','
		for _, r := range one.Rows {
			require.NotZero(t, r.Len(), "%q has the row %q", b, r.cells)
			require.NotEmpty(t, r.Cell(r.Len()-1), "%q has the row %q", b, r.cells)
		}
		err = one.Numbers(one.Rows, func(int) bool { return false })
		require.NoError(t, err, "%q", b)
		require.Equal(t, before, shown(one), "%q", b)
	})
}

func BenchmarkRead(b *testing.B) {
	for _, lines := range []int{10_000, 100_000, 1_000_000} {
		content := []byte(strings.Repeat("12.345\n", lines))
		b.Run(fmt.Sprint(lines), func(b *testing.B) {
			b.SetBytes(int64(len(content)))
			b.ReportAllocs()
			for b.Loop() {
				t, err := Read(content)
				require.NoError(b, err)
				require.NoError(b, t.Numbers(t.Rows, func(int) bool { return false }))
				require.Len(b, t.Rows, lines)
			}
		})
	}
}
