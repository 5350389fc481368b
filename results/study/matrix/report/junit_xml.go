package report

import (
	"encoding/xml"
	"strconv"
	"time"
)

// A JUnitSuite is a list of test cases that belong together.
type JUnitSuite struct {
	Name    string
	Started time.Time
	Took    float64 // seconds
	Cases   []JUnitCase
}

// A JUnitCase is one test. It passed unless it has a Failure or an Error, or is Skipped. CI services do not report
// a skipped test as a problem, so one that was to run and did not is an Error.
type JUnitCase struct {
	Class      string          `xml:"classname,attr"`
	Name       string          `xml:"name,attr"`
	Took       string          `xml:"time,attr"` // as Seconds writes it
	Properties []JUnitProperty `xml:"properties>property,omitempty"`
	Failure    *JUnitFailure   `xml:"failure"`
	Error      *JUnitFailure   `xml:"error"`
	Skipped    *JUnitFailure   `xml:"skipped"`
	Output     *JUnitOutput    `xml:"system-out"`
}

// A JUnitProperty is a number or a word that belongs to a case.
type JUnitProperty struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

// JUnitFailure is why a case did not pass.
type JUnitFailure struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr,omitempty"`
	Text    string `xml:",cdata"`
}

// JUnitOutput is what a case that passed has to say.
type JUnitOutput struct {
	Text string `xml:",cdata"`
}

type tallies struct {
	Name     string `xml:"name,attr"`
	Tests    int    `xml:"tests,attr"`
	Failures int    `xml:"failures,attr"`
	Errors   int    `xml:"errors,attr"`
	Skipped  int    `xml:"skipped,attr,omitempty"`
	Time     string `xml:"time,attr"`
}

type suite struct {
	tallies
	Timestamp string      `xml:"timestamp,attr"`
	Cases     []JUnitCase `xml:"testcase"`
}

type suites struct {
	XMLName xml.Name `xml:"testsuites"`
	tallies
	Suites []suite `xml:"testsuite"`
}

// jUnitSeconds writes so many seconds as the format has them.
func jUnitSeconds(s float64) string { return strconv.FormatFloat(s, 'f', -1, 64) }

// Marshal returns the file.
func (s JUnitSuite) Marshal() ([]byte, error) {
	t := tallies{Name: s.Name, Tests: len(s.Cases), Time: jUnitSeconds(s.Took)}
	for _, c := range s.Cases {
		switch {
		case c.Failure != nil:
			t.Failures++
		case c.Error != nil:
			t.Errors++
		case c.Skipped != nil:
			t.Skipped++
		}
	}
	b, err := xml.MarshalIndent(suites{tallies: t, Suites: []suite{{t, s.Started.UTC().Format("2006-01-02T15:04:05"), s.Cases}}}, "", " ")
	return append([]byte(xml.Header), append(b, '\n')...), err
}
