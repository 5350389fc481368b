package human

import (
	"math"
	"testing"
	"time"
)

func TestNumbersHaveOneStyle(t *testing.T) {
	never := math.Inf(1)
	none := math.NaN()
	for _, c := range []struct{ got, want string }{
		{Count(0), "0"}, {Count(999), "999"}, {Count(1586), "1,586"}, {Count(int64(-1234567)), "-1,234,567"}, {Count(-100), "-100"},
		{Number(3), "3"}, {Number(0.0123456), "0.0123"}, {Number(2.5), "2.5"}, {Number(20.61), "20.6"}, {Number(99.97), "100"}, {Number(1234.5), "1,235"},
		{Number(-1234), "-1,234"}, {Number(0), "0"}, {Number(math.Copysign(0, -1)), "0"}, {Number(never), "unbounded"}, {Number(none), "-"},
		{Length(1186), "1.19 s"}, {Length(999.6), "1.00 s"}, {Length(999.4), "999 ms"}, {Length(25.04), "25.0 ms"}, {Length(0.823), "0.82 ms"}, {Length(0.038), "38 µs"},
		{Length(0), "0 ms"}, {Length(3.6e6), "3,600 s"}, {Length(-1500), "-1.50 s"}, {Length(never), "unbounded"}, {Length(none), "-"}, {Duration(1190 * time.Millisecond), "1.19 s"},
		{Size(999), "999 B"}, {Size(5_242_880), "5.2 MB"}, {Size(999_700), "1 MB"}, {Size(3e15), "3,000 TB"},
		{Share(0.942), "94.2 %"}, {Share(0.98), "98 %"}, {Share(1), "100 %"}, {Share(0.99999), "99.9 %"}, {Share(0), "0 %"}, {Share(1e-9), "0.1 %"}, {Share(none), "-"},
		{ShareCell(0.98), "98.0 %"}, {ShareCell(1), "100.0 %"},
		{Fixed(-0.04, 1), "0.0"}, {Fixed(-0.06, 1), "-0.1"}, {Fixed(-0.4, 0), "0"}, {Fixed(-1000, 0), "-1,000"},
		{In("ms", 1186), "1.19 s"}, {In("%", 94.24), "94.2 %"}, {In("/s", 199.8), "200/s"}, {In("", 2), "2"}, {In("/s", none), "-"}, {In("ms", never), "unbounded"},
		{FormatApartFrom("ms", 1499.6, 1500), "1,499.6 ms"}, {FormatApartFrom("ms", 1500, 1500), "1.50 s"}, {FormatApartFrom("ms", 1200, 1500), "1.20 s"}, {FormatApartFrom("", 1, 2), "1"},
		{Difference("ms", 250), "+250 ms"}, {Difference("%", -2.5), "-2.5 %"}, {Difference("", 0), "0"}, {Difference("ms", never), "+inf"}, {Difference("ms", -never), "-inf"}, {Difference("ms", none), "-"},
	} {
		if c.got != c.want {
			t.Errorf("%q, want %q", c.got, c.want)
		}
	}
}
