package results

import "encoding/json"

// A value that was not measured is 0 in Go and null in JSON. Otherwise a script would read 0 as "no outage" when no
// operation was sent. The structs below repeat the JSON keys of those fields to shadow them.

// MarshalJSON writes null for the longest gap where no operation was due.
func (s Stretch) MarshalJSON() ([]byte, error) {
	type stretch Stretch
	if !s.Unasked {
		return json.Marshal(stretch(s))
	}
	return json.Marshal(struct {
		Longest *float64 `json:"longest_gap_ms"`
		stretch
	}{nil, stretch(s)})
}

// MarshalJSON writes null for the gaps of a part that no operation belonged to.
func (p Part) MarshalJSON() ([]byte, error) {
	type part Part
	if p.Measured() {
		return json.Marshal(part(p))
	}
	return json.Marshal(struct {
		Length  *float64    `json:"longest_gap_ms"`
		At      *[2]float64 `json:"longest_gap_s"`
		Down    *float64    `json:"down_ms"`
		Outages *[]Gap      `json:"outages_s"`
		Kept    *float64    `json:"kept_away_ms"`
		part
	}{part: part(p)})
}

// MarshalJSON writes null for the gaps where no operation was due.
func (u Unavailability) MarshalJSON() ([]byte, error) {
	type unavailability Unavailability
	if total := u.Total(); total.Measured() {
		return json.Marshal(unavailability(u))
	}
	return json.Marshal(struct {
		Longest *float64    `json:"longest_gap_ms"`
		Gap     *[2]float64 `json:"longest_gap_s"`
		Down    *float64    `json:"down_ms"`
		unavailability
	}{unavailability: unavailability(u)})
}
