package measure

func redefinedIn16(Measure, Outcome) bool { return false }
