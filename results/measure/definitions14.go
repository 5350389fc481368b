package measure

func init() { redefined[14] = redefinedIn14 }

func redefinedIn14(m Measure, o Outcome) bool {
	return m.Name == Stall && o.Kibishii != nil
}
