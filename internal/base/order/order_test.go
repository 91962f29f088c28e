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

func TestInsertAgreesWithPackageSlices(t *testing.T) {
	for _, spare := range []int{0, 1} {
		for i := range 4 {
			numbers := append(make([]int, 0, 3+spare), 1, 2, 3)
			want := slices.Insert(slices.Clone(numbers), i, 9)
			if got := Insert(numbers, i, 9); !slices.Equal(got, want) {
				t.Errorf("Insert at %d gives %v, want %v", i, got, want)
			}
		}
	}
}
