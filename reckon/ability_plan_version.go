package reckon

// PlanVersion counts the corrections that changed which experiment a command means, or that refuse it. Stored runs and
// matrices keep their version.
const PlanVersion = 2

// FirstPlanVersion is the version of the runs and matrices that recorded none.
const FirstPlanVersion = 1

// Hidden flags of every run, which reckon itself puts into commands. They do not tell experiments apart, so the flags
// of plan.json leave them out.
const (
	PlanVersionFlag  = "plan-version"
	AllowOverlapFlag = "allow-overlap"
)

// VersionedPlan is a topology or a fault that read some of its flags differently in the first plan version.
type VersionedPlan interface {
	// UseFirstPlanVersion is called after the flags are set.
	UseFirstPlanVersion()
}

// UseFirstPlanVersion calls that method of the topology or fault, if it has one.
func UseFirstPlanVersion(part any) {
	if v, ok := part.(VersionedPlan); ok {
		v.UseFirstPlanVersion()
	}
}
