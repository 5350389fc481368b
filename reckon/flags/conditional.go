package flags

// ConditionalFlag is the value of a flag that applies only with certain values of another flag.
type ConditionalFlag interface {
	Applies() bool
}
