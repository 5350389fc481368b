package flags

import "testing"

func TestWithoutCommentsKeepsWhatRuns(t *testing.T) {
	for value, want := range map[string]string{
		"leader at=5s;  # first pause at=9s; # second\n": "leader at=5s",
		"# first\rleader at=5s;# second\r\npause":        "leader at=5s;\npause",
		`pause when='log ~ " #1"'`:                       `pause when='log ~ " #1"'`,
		`{fault: pause, when: 'log ~ "a=b #1"'}`:         `{fault: pause, when: 'log ~ "a=b #1"'}`,
		"outage #1.yaml":                                 "outage #1.yaml",
	} {
		if got := WithoutComments(value); got != want {
			t.Errorf("%q: got %q, want %q", value, got, want)
		}
	}
}
