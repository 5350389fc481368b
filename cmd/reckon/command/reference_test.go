package command

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/reckon-bench/reckon/cmd/reckon/cli"
	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/machine/testenv"
	"github.com/reckon-bench/reckon/reckon/machine/testenv/golden"
	"github.com/reckon-bench/reckon/reckon/plan"
	"github.com/reckon-bench/reckon/results/judge/measure"
)

// TestReference compares the generated tables of the manual with the code. With -update it writes them.
func TestReference(t *testing.T) {
	checkGenerated(t, "reference/commands.md", "commands", commandSections())
	checkGenerated(t, "reference/flags.md", "arguments", argumentTables())
	checkGenerated(t, "reference/flags.md", "flags", flagTables())
	checkGenerated(t, "reference/measures.md", "measures", measureTables())
}

func checkGenerated(t *testing.T, page, part, want string) {
	t.Helper()
	path := testenv.Path("docs", page)
	begin := "<!-- make reference writes the " + part + " below from the code. -->\n"
	end := "\n<!-- End of the " + part + ". -->\n"
	golden.CheckPart(t, path, begin, end, want)
}

func argumentTables() string {
	var b strings.Builder
	for _, kind := range []string{"system", "topology", "workload"} {
		table := human.NewMarkdownTable(kind, "description")
		for _, w := range cli.AllRegistrations() {
			if w.Kind == kind {
				table.AddRow(codeList(slices.Concat([]string{w.Name}, w.Aliases, w.Forms)), tableCell(w.Doc))
			}
		}
		fmt.Fprintf(&b, "\n%s", table)
	}
	return b.String()
}

// flagTables returns the common flags, the other flags of every run, and the flags of each kind of argument.
func flagTables() string {
	root := newRoot()
	every := plan.OptionFlags()
	every.AddFlagSet(ownFlags(root))
	byKind := map[string]*pflag.FlagSet{}
	takers := map[string][]string{}
	for _, w := range cli.AllRegistrations() {
		byKind[w.Kind] = cmp.Or(byKind[w.Kind], pflag.NewFlagSet(w.Kind, pflag.ContinueOnError))
		byKind[w.Kind].AddFlagSet(w.Flags)
		w.Flags.VisitAll(func(f *pflag.Flag) {
			// churn and random also take the flags of every fault that they draw.
			if drawsFaults := w.Name == "churn" || w.Name == "random"; !drawsFaults || strings.HasPrefix(f.Name, w.Name) {
				takers[f.Name] = append(takers[f.Name], w.Name)
			}
		})
	}
	var b strings.Builder
	shown := shownFlags{}
	links := byKind["topology"]
	table := func(title string, fs *pflag.FlagSet, takers map[string][]string) {
		t := human.NewMarkdownTable("flag", "meaning", "default")
		fs.VisitAll(func(f *pflag.Flag) {
			if !f.Hidden && !shown[f.Name] {
				shown[f.Name] = true
				t.AddRow(flagRow(withoutRepeatedUsage(f, links), takers[f.Name])...)
			}
		})
		fmt.Fprintf(&b, "\n### %s\n\n%s", title, t)
	}
	table("Common flags", commonFlagsOf(root, nil), nil)
	table("Other flags of every run", every, nil)
	table("Flags of systems", byKind["system"], takers)
	table("Flags of topologies", byKind["topology"], takers)
	table("Flags of workloads", byKind["workload"], takers)
	table("Flags of faults", byKind["fault"], takers)
	return b.String()
}

// withoutRepeatedUsage returns the flag of a fault's impairment with a reference to the flag of the links.
func withoutRepeatedUsage(f *pflag.Flag, links *pflag.FlagSet) *pflag.Flag {
	name, isFault := strings.CutPrefix(f.Name, "fault-")
	same := cmp.Or(links.Lookup("link-"+name), links.Lookup(name))
	if !isFault || same == nil {
		return f
	}
	short := *f
	switch name {
	case "mtu", "rate":
		short.Usage = "as --" + same.Name + "; the lower one applies"
	case "burst", "jitter":
		short.Usage = "as --" + same.Name + ", for a link that has none"
	default:
		short.Usage = "adds to --" + same.Name
	}
	return &short
}

var describedDefault = regexp.MustCompile(` \(default:? (.*)\)$`)

func flagRow(f *pflag.Flag, takers []string) []string {
	described := *f
	value := ""
	if m := describedDefault.FindStringSubmatch(f.Usage); m != nil {
		described.Usage = strings.TrimSuffix(f.Usage, m[0])
		value = tableCell(m[1])
	} else if !slices.Contains([]string{"", "[]", "false", "0", "0s", "0B"}, f.DefValue) {
		value = human.MarkdownCode(f.DefValue)
	}
	meaning := tableCell(flagUsage(&described))
	if c, ok := f.Value.(flags.Chooser); ok {
		meaning += ". Values: " + codeList(c.Choices())
	}
	const maxNamed = 5
	if len(takers) > maxNamed {
		meaning += ". For " + codeList(takers[:3]) + " and others"
	} else if len(takers) > 0 {
		meaning += ". For " + codeList(takers)
	}
	return []string{human.MarkdownCode("--" + f.Name), meaning, value}
}

// codeList returns the names as code spans, separated by commas.
func codeList(names []string) string {
	var spans []string
	for _, name := range names {
		spans = append(spans, human.MarkdownCode(name))
	}
	return strings.Join(spans, ", ")
}

// latencyVariant matches the latency measures that docs/reference/measures.md explains in one sentence, and does not list.
var latencyVariant = regexp.MustCompile(` (before|during|after|reads|writes)$`)

func measureTables() string {
	var groups []string
	tables := map[string]*human.MarkdownTable{}
	for _, m := range measure.All() {
		if strings.HasPrefix(m.Group, "latency") && latencyVariant.MatchString(m.Called()) {
			continue
		}
		if tables[m.Group] == nil {
			groups = append(groups, m.Group)
			tables[m.Group] = human.NewMarkdownTable("measure", "unit", "meaning", "CSV column")
		}
		unit, _ := m.Axis(0)
		name, meaning := measureEntry(m)
		tables[m.Group].AddRow(
			human.MarkdownCode(name), cmp.Or(unit, "count"), tableCell(meaning), human.MarkdownCode(m.Column()))
	}
	var b strings.Builder
	for _, group := range groups {
		fmt.Fprintf(&b, "\n## %s\n\n%s", strings.ToUpper(group[:1])+group[1:], tables[group])
	}
	return b.String()
}

var flagInText = regexp.MustCompile(`(^|[ (])(--[a-z][a-z-]*)`)

// tableCell returns help text as Markdown.
func tableCell(text string) string {
	text = human.MarkdownText(strings.ReplaceAll(text, "`", ""))
	return flagInText.ReplaceAllString(text, "$1`$2`")
}

// privateTerms are terms of the code that users do not know. A flag or placeholder may be named so.
var privateTerms = regexp.MustCompile(`(?i)(^|[^-\w])(strikes?|struck|deeds?|harm(s|ed)?|troubles?|premises?|words?|` +
	`processors?|offer(s|ed)?|doubts?|doubtful|anew)\b`)

func TestHelpUsesOrdinaryTerms(t *testing.T) {
	check := func(where string, texts ...string) {
		for _, text := range texts {
			if m := privateTerms.FindStringSubmatch(text); m != nil {
				t.Errorf("%s: replace %q with the usual technical term: %s", where, m[2], text)
			}
		}
	}
	seen := map[*pflag.Flag]bool{}
	var visit func(*cobra.Command)
	visit = func(c *cobra.Command) {
		check(c.CommandPath(), c.Use, c.Short, c.Long, c.Example)
		c.Flags().VisitAll(func(f *pflag.Flag) {
			if !seen[f] && !f.Hidden {
				seen[f] = true
				placeholder, usage := pflag.UnquoteUsage(f)
				check(c.CommandPath()+" --"+f.Name, placeholder, usage)
			}
		})
		for _, sub := range c.Commands() {
			visit(sub)
		}
	}
	root := newRoot()
	visit(root)
	check("reckon help all", overview(root, true))
	for _, w := range cli.AllRegistrations() {
		check(w.Kind+" "+w.Name, w.Doc, w.Summary(), w.Source)
	}
	for _, m := range measure.All() {
		check("measure "+m.Name, m.Doc, m.Label)
	}
}
