package compose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"

	"github.com/reckon-bench/reckon/reckon/flags"
	"github.com/reckon-bench/reckon/reckon/lib/human"
	"github.com/reckon-bench/reckon/reckon/lib/input"
)

// parse reads the files as Compose does, with the variables of the environment and of .env.
func parse(ctx context.Context, c Config, in *interpolations) (file *types.Project, warnings []string, err error) {
	var contents [][]byte
	for _, path := range c.Files {
		content, err := flags.ReadFile(path, maxFileBytes)
		if err == nil {
			_, err = human.DecodeText(content)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("want a Compose file: %w", err)
		}
		contents = append(contents, content)
	}
	warnings = collectWarnings(func() { file, err = loadProject(ctx, c, in) })
	if err == nil {
		return file, warnings, nil
	}
	message := strings.Join(strings.Fields(in.hideInParserError(err.Error())), " ")
	message = strings.Replace(message, " false schema", " is not a key that Compose knows", 1)
	err = errors.New(withLine(message, c.Files, contents))
	for _, content := range contents {
		err = input.WithSpaces(err, content)
	}
	return nil, nil, err
}

func loadProject(ctx context.Context, c Config, in *interpolations) (_ *types.Project, err error) {
	defer func() { // the parser asserts the types of some values before it has validated them
		if cause := recover(); cause != nil {
			err = fmt.Errorf("not a valid Compose file: %v", cause)
		}
	}()
	var guard sizeGuard
	guard.addProjectDir(filepath.Dir(c.Files[0]))
	if guard.err != nil {
		return nil, guard.err
	}
	hooks := cli.WithLoadOptions(func(o *loader.Options) {
		if o.Interpolate != nil { // it is nil while the parser only locates the files
			o.Interpolate.Substitute = in.substitute
			guard.install(o.Interpolate)
		}
	})
	options, err := cli.NewProjectOptions(c.Files, hooks, cli.WithWorkingDirectory(filepath.Dir(c.Files[0])),
		cli.WithoutEnvironmentResolution, cli.WithOsEnv, cli.WithEnvFiles(), cli.WithDotEnv, cli.WithDefaultProfiles())
	if err != nil {
		return nil, err
	}
	file, err := options.LoadProject(ctx)
	if err != nil {
		return nil, cmp.Or(guard.err, err)
	}
	if file, err = file.WithServicesEnabled(c.Services...); err != nil { // naming a service enables its profiles
		return nil, err
	}
	return file.WithServicesEnvironmentResolved(false)
}

// loggerMu guards logrus's standard logger, to which the parser writes its warnings.
var loggerMu sync.Mutex

// collectWarnings returns what f logs, instead of printing it.
func collectWarnings(f func()) []string {
	loggerMu.Lock()
	defer loggerMu.Unlock()
	var hook warningHook
	logger := logrus.StandardLogger()
	defer logger.SetOutput(logger.Out)
	logger.SetOutput(io.Discard)
	oldHooks := logger.ReplaceHooks(logrus.LevelHooks{logrus.WarnLevel: {&hook}})
	defer logger.ReplaceHooks(oldHooks)
	f()
	slices.Sort(hook.warnings)
	return slices.Compact(hook.warnings)
}

type warningHook struct{ warnings []string }

func (*warningHook) Levels() []logrus.Level { return []logrus.Level{logrus.WarnLevel} }

func (h *warningHook) Fire(entry *logrus.Entry) error {
	if !strings.Contains(entry.Message, "`version` is obsolete") { // true of most files, and harmless
		h.warnings = append(h.warnings, entry.Message)
	}
	return nil
}
