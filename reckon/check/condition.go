package check

// WrongBranch begins the brief of a transaction that reported the wrong branch. Such a brief is a whole headline.
const WrongBranch = "Wrong transaction"

// ConditionHolds reports whether a comparison with one of the operators =, !=, < and > is true. sign is the result of
// cmp.Compare.
func ConditionHolds(operator string, sign int) bool {
	switch operator {
	case "=":
		return sign == 0
	case "!=":
		return sign != 0
	case "<":
		return sign < 0
	}
	return sign > 0
}
