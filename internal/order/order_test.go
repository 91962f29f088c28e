package order

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
)

func TestSortsAgreeWithPackageSlices(t *testing.T) {
	numbers := rand.New(rand.NewPCG(1, 1)).Perm(200)
	byLastDigit := func(a, b int) int { return a%10 - b%10 }

	got := slices.Clone(numbers)
	SortStable(got, byLastDigit)
	if want := slices.SortedStableFunc(slices.Values(numbers), byLastDigit); !slices.Equal(got, want) {
		t.Errorf("SortStable gives %v, want %v", got, want)
	}
	Sort(got, cmp.Compare)
	if want := slices.Sorted(slices.Values(numbers)); !slices.Equal(got, want) {
		t.Errorf("Sort gives %v, want %v", got, want)
	}
}
