package photo

import "testing"

func TestFindSeesASignatureThatSpansTwoBlocks(t *testing.T) {
	for offset := searchBlock - len(xmpPrefix); offset <= searchBlock; offset++ {
		file := memory(zeros(offset) + xmpPrefix + zeros(searchBlock))
		r := region{file: file, size: int64(len(file)), budget: newBudget(int64(len(file)))}
		if got, err := r.find(indexOfAny(xmpPrefix)); got != int64(offset) || err != nil {
			t.Errorf("find = %d, %v; want %d", got, err, offset)
		}
	}
}
