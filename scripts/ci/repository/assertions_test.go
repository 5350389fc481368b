package repository_test

import (
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// optionalInterfaces lists, for each contract, the interfaces that reckon looks for in its values by type assertion.
var optionalInterfaces = map[string]string{
	"reckon.System": `reckon.Describer reckon.Validator reckon.Requirer reckon.Preparer reckon.Placer reckon.Guarantor
		reckon.Versioner reckon.Initializer reckon.Historian reckon.Hasher reckon.MetricsReader reckon.LeadershipMover
		reckon.PolicyDialer reckon.ToolProvider admin.System admin.Compactor admin.TLSSystem admin.MetricQuerier
		admin.Bootstrapper admin.Prefiller admin.StartupLogReader external.System worker.ChangeConverter
		apprecord.Store plan.StandInChooser plan.CommandRunner world.Simulable etcdapi.Dialer`,
	"reckon.Client":   `reckon.Watcher reckon.DurableClient`,
	"reckon.Topology": `reckon.Requirer reckon.Noter reckon.Warner plan.Contradicted`,
	"reckon.Workload": `reckon.Describer reckon.Validator reckon.Preparer reckon.Noter reckon.Warner reckon.Preloader
		reckon.FinalReader reckon.WatchStarter worker.Launcher worker.TreeSizer worker.Frontend apprecord.Workload
		apprecord.Observed plan.VersionedLoad plan.CommandRunner etcdapi.Workload`,
	"reckon.Fault": `reckon.Describer reckon.Validator reckon.Requirer reckon.Noter reckon.Warner reckon.SelfHealing
		reckon.Targeter reckon.Trialer plan.Timeline plan.InjectionCounter plan.FlagSharer plan.CompositeFault`,
	"reckon.Cluster": `admin.Cluster worker.Cluster worker.GenerateWatcher apprecord.ServiceLocator`,
	"worker.Group": `worker.Lister worker.FaultListener worker.Holder worker.GenerateWatcher
		apprecord.ServiceLocator apprecord.Target`,
	"history.Recorder": `testbed.PacketRecorder`,
	"link.Fabric":      `link.HostLimiter`,
}

// plainInterfaces are the other interfaces of the packages that hold only contracts. Nothing about them is optional.
const plainInterfaces = "reckon.Node admin.DatasetIndex worker.Process worker.Worker"

// exemptMethods need no assertion.
var exemptMethods = []string{
	"network.Network.LimitHosts",     // it only shares its name with the method of link.HostLimiter
	"plan.forgettingStore.Forgets",   // it tests the refusal of a part of an interface
	"plan.frontedWorkload.DialFront", // so does this one
	"simstore.store.Changes",         // it belongs to the node's program, which embeds the system
	"simstore.system.Simulate",       // users copy it, and package world is not promised; a wrong signature is refused
}

// A method with a wrong signature compiles, and is never called. Only an assertion makes it an error.
func TestOptionalMethodsAreAsserted(t *testing.T) {
	t.Parallel()
	m := newSourceModule()
	for _, file := range tracked(t) {
		if !strings.HasSuffix(file, ".go") || strings.Contains(file, "testdata/") {
			continue
		}
		if ok, err := linux.MatchFile(path.Split(file)); err == nil && ok {
			m.parse(t, file, nil)
		}
	}
	for _, problem := range m.missingAssertions(t, optionalInterfaces) {
		t.Error(problem)
	}

	listed := strings.Fields(plainInterfaces)
	for contract, optional := range optionalInterfaces {
		listed = append(append(listed, contract), strings.Fields(optional)...)
	}
	for _, dir := range []string{"reckon", "reckon/admin", "reckon/external", "reckon/worker"} {
		for _, declared := range namedTypes(m.check(dir)) {
			isInterface := declared.Exported() && types.IsInterface(declared.Type())
			if name := qualifiedName(declared); isInterface && !slices.Contains(listed, name) {
				t.Errorf("%s is in neither optionalInterfaces nor plainInterfaces", name)
			}
		}
	}
}

func TestMissingAssertionsAreFound(t *testing.T) {
	m := newSourceModule()
	m.parse(t, "reckon/a.go", `package reckon
		type Fault interface{ Plan() }
		type Validator interface{ Validate() error }

		type asserted struct{}
		func (asserted) Plan() {}
		func (asserted) Validate() error
		var _ Validator = (*asserted)(nil)
		type inherits struct{ asserted }

		type noFault struct{}
		func (noFault) Validate() error
		type embedsUnasserted struct{ noFault; Fault }

		type wrongSignature struct{ asserted }
		func (wrongSignature) Validate() bool`)
	got := m.missingAssertions(t, map[string]string{"reckon.Fault": "reckon.Validator"})
	want := []string{
		"reckon/a.go: embedsUnasserted has Validate, but no assertion for reckon.Validator",
		"reckon/a.go: wrongSignature has Validate, but no assertion for reckon.Validator",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

var linux = build.Context{GOOS: "linux", GOARCH: "amd64", Compiler: "gc", ReleaseTags: build.Default.ReleaseTags}

// A sourceModule type-checks the repository's declarations, with those of tests and nested modules. It leaves out other
// modules and the standard library, so it compiles nothing, and compares methods only by name.
type sourceModule struct {
	fset     *token.FileSet
	files    map[string][]*ast.File // by folder; those of an external test package by the folder with "_test"
	packages map[string]*types.Package
	info     types.Info
}

func newSourceModule() *sourceModule {
	return &sourceModule{
		fset: token.NewFileSet(), files: map[string][]*ast.File{}, packages: map[string]*types.Package{},
		info: types.Info{Uses: map[*ast.Ident]types.Object{}},
	}
}

// parse adds a file. If source is nil, it reads the file.
func (m *sourceModule) parse(t *testing.T, name string, source any) {
	t.Helper()
	f, err := parser.ParseFile(m.fset, name, source, parser.SkipObjectResolution)
	require.NoError(t, err)
	dir := path.Dir(name)
	if strings.HasSuffix(f.Name.Name, "_test") {
		dir += "_test"
	}
	m.files[dir] = append(m.files[dir], f)
}

// check returns the package in the folder.
func (m *sourceModule) check(dir string) *types.Package {
	if m.packages[dir] == nil {
		m.packages[dir] = types.NewPackage(dir, "")
		config := types.Config{IgnoreFuncBodies: true, Importer: m, Error: func(error) {}}
		_ = types.NewChecker(&config, m.fset, m.packages[dir], &m.info).Files(m.files[dir]) // imports are missing
	}
	return m.packages[dir]
}

func (m *sourceModule) Import(name string) (*types.Package, error) {
	if dir, ok := strings.CutPrefix(name, module+"/"); ok {
		return m.check(dir), nil
	}
	return nil, errors.New("outside the repository")
}

// An assertion is var _ INTERFACE = VALUE, with a value of that type.
type assertion struct {
	of    *types.TypeName
	iface string
}

// assertions returns the assertions of all files. Their packages must have been checked.
func (m *sourceModule) assertions() map[assertion]bool {
	all := map[assertion]bool{}
	for _, f := range slices.Concat(slices.Collect(maps.Values(m.files))...) {
		ast.Inspect(f, func(n ast.Node) bool {
			if spec, ok := n.(*ast.ValueSpec); ok && spec.Names[0].Name == "_" && spec.Type != nil {
				for _, iface := range m.typesIn(spec.Type) {
					for _, of := range m.typesIn(spec.Values[0]) {
						all[assertion{of, qualifiedName(iface)}] = true
					}
				}
			}
			_, isFunc := n.(*ast.FuncDecl)
			return !isFunc
		})
	}
	return all
}

// typesIn returns the declared types that the expression names.
func (m *sourceModule) typesIn(e ast.Expr) (all []*types.TypeName) {
	for n := range ast.Preorder(e) {
		id, _ := n.(*ast.Ident)
		if name, ok := m.info.Uses[id].(*types.TypeName); ok && name.Pkg() != nil {
			all = append(all, name)
		}
	}
	return all
}

// missingAssertions returns a line for each type that implements a contract and has a method of one of its optional
// interfaces, unless that type or the one that declares the method is asserted for the interface.
func (m *sourceModule) missingAssertions(t *testing.T, optional map[string]string) (problems []string) {
	t.Helper()
	interfaces := map[string]*types.Interface{}
	var concrete []*types.TypeName
	for _, dir := range slices.Sorted(maps.Keys(m.files)) {
		for _, declared := range namedTypes(m.check(dir)) {
			if iface, ok := declared.Type().Underlying().(*types.Interface); !ok {
				concrete = append(concrete, declared)
			} else if matches("reckon/...", dir) {
				interfaces[qualifiedName(declared)] = iface
			}
		}
	}
	lookUp := func(name string) *types.Interface {
		if interfaces[name] == nil {
			t.Fatalf("there is no interface %s", name)
		}
		return interfaces[name]
	}
	isAsserted := m.assertions()
	for _, declared := range concrete {
		receivers := methodReceivers(declared)
		for contract, names := range optional {
			if !hasMethods(receivers, lookUp(contract)) {
				continue
			}
			for name := range strings.FieldsSeq(names) {
				for method := range lookUp(name).ExplicitMethods() {
					receiver := receivers[method.Name()]
					isCovered := isAsserted[assertion{declared, name}] || isAsserted[assertion{receiver, name}]
					if receiver == nil || isCovered {
						continue
					}
					if !slices.Contains(exemptMethods, qualifiedName(receiver)+"."+method.Name()) {
						problems = append(problems, fmt.Sprintf("%s: %s has %s, but no assertion for %s",
							m.fset.File(declared.Pos()).Name(), declared.Name(), method.Name(), name))
					}
				}
			}
		}
	}
	slices.Sort(problems)
	return problems
}

// methodReceivers returns, for each method of a pointer to the type, the type that declares it. That is nil for a
// method of an embedded interface.
func methodReceivers(of *types.TypeName) map[string]*types.TypeName {
	all := map[string]*types.TypeName{}
	for method := range types.NewMethodSet(types.NewPointer(of.Type())).Methods() {
		receiver := method.Obj().(*types.Func).Signature().Recv().Type()
		if pointer, ok := receiver.(*types.Pointer); ok {
			receiver = pointer.Elem()
		}
		all[method.Obj().Name()] = nil
		if named, ok := receiver.(*types.Named); ok && !types.IsInterface(named) {
			all[method.Obj().Name()] = named.Obj()
		}
	}
	return all
}

func hasMethods(receivers map[string]*types.TypeName, iface *types.Interface) bool {
	for method := range iface.Methods() {
		if _, ok := receivers[method.Name()]; !ok {
			return false
		}
	}
	return true
}

func namedTypes(p *types.Package) (all []*types.TypeName) {
	for _, name := range p.Scope().Names() {
		if declared, ok := p.Scope().Lookup(name).(*types.TypeName); ok && !declared.IsAlias() {
			all = append(all, declared)
		}
	}
	return all
}

func qualifiedName(t *types.TypeName) string { return t.Pkg().Name() + "." + t.Name() }
