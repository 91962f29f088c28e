package boxfile

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var (
	modelSeeds = flag.Int("model-seeds", 1, "number of seeds for TestACompactedBoxMatchesItsModel")
	readings   = flag.Int("readings", 15_000, "number of letters for TestDeliveredReadingsTakeLittleSpace")
)

const dayMillis = 24 * 60 * 60 * 1000

// A modelLetter is what a box must report about a letter.
type modelLetter struct {
	key, chain, state, reason, answer string
	posted, expires                   int64
	size, failures                    int
}

func asModel(s Status, answer string) modelLetter {
	return modelLetter{s.Key, s.Chain, s.State, s.Reason, answer, s.Posted, s.Expires, s.Size, s.Failures}
}

// A boxModel makes random changes to a box, and to a plain list of its letters.
type boxModel struct {
	box
	*rand.Rand
	wall    int64
	run     int            // makes the lanes differ after a restart
	numbers map[string]int // by lane
	letters []modelLetter  // by sequence number, less one
	settled map[int]int64  // the time, by index
	before  int64          // the box may have forgotten the letters that were settled earlier
}

func (m *boxModel) post(count int) {
	lanes := []int{1, 3, 20}[m.IntN(3)]
	pause := []int64{1, 5000, 400_000}[m.IntN(3)]
	m.commit(func(tx *Tx) (err error) {
		for range count {
			chain := fmt.Sprint(m.IntN(lanes))
			lane := fmt.Sprintf("%016x%016s", m.run, chain)
			m.numbers[lane]++
			m.wall += m.Int64N(pause)
			l := Letter{Key: fmt.Sprint(lane, "-", m.numbers[lane]), Chain: chain, Posted: m.wall, Expires: m.wall + dayMillis}
			if m.IntN(4) == 0 {
				l.Expires += m.Int64N(dayMillis)
				l.Body = make([]byte, m.IntN(1500))
			}
			m.letters = append(m.letters, modelLetter{key: l.Key, chain: chain, state: Waiting, posted: l.Posted, expires: l.Expires, size: len(l.Body)})
			err = errors.Join(err, tx.Insert(&l))
		}
		return err
	})
}

// deliver settles the pending letters, except for those of one chain.
func (m *boxModel) deliver(stuck string) {
	var seqs []int64
	m.commit(func(tx *Tx) (err error) {
		for i := range m.letters {
			l := &m.letters[i]
			if l.state != Waiting || l.chain == stuck {
				continue
			}
			seq := int64(i + 1)
			l.state = Done
			switch m.IntN(100) {
			case 0:
				l.answer = "yes"
			case 1:
				l.state = Failed
				l.reason = "400 no"
			case 2:
				l.failures++
				err = errors.Join(err, tx.NoteFailure(seq, "busy", nil))
			}
			m.settled[i] = m.wall
			seqs = append(seqs, seq)
			_, settleErr := tx.Settle(seq, &Ending{State: l.state, Reason: l.reason, Answer: []byte(l.answer), Wall: m.wall})
			err = errors.Join(err, settleErr)
		}
		return err
	})
	for _, seq := range seqs {
		m.NoteDelivered(seq)
	}
}

// jump moves the clock, and updates only some of the rows.
func (m *boxModel) jump(by int64) {
	m.wall += by
	m.before += by
	inTx(m.box, func(tx *Tx) (int64, error) { return tx.Shift(m.wall, by, int64(len(m.letters))) })
	for range m.IntN(5) {
		inTx(m.box, func(tx *Tx) (Batch, error) { return tx.ApplyShift(nil, 0) })
	}
	for i := range m.letters {
		m.letters[i].posted += by
		m.letters[i].expires += by
		m.settled[i] += by
	}
}

func (m *boxModel) forget() {
	m.sweep((*Tx).ApplyShift, Sweep{})
	m.before = max(m.before, m.settled[m.IntN(len(m.letters)/2)]+int64(m.IntN(2)))
	m.sweep((*Tx).Forget, Sweep{Wall: m.wall, Before: m.before, Misdated: 1000 * dayMillis})
}

func (m *boxModel) compare() {
	m.t.Helper()
	listed := map[int]bool{}
	previous := int64(0)
	for s, err := range m.List() {
		want := m.letters[check.Must(s, err).Seq-1]
		if got := asModel(s, want.answer); got != want || s.Seq <= previous {
			m.t.Fatalf("letter %d, after %d, is %+v, want %+v", s.Seq, previous, got, want)
		}
		previous = s.Seq
		listed[int(s.Seq-1)] = true
	}
	for i, want := range m.letters {
		if !listed[i] && (want.state == Waiting || m.settled[i] >= m.before) {
			m.t.Fatalf("%+v is missing", want)
		}
		if m.IntN(len(m.letters)) >= 60 {
			continue
		}
		state, reason, answer, err := m.Outcome(want.key)
		if !listed[i] {
			expect(m.t, err, ErrUnknown)
			continue
		}
		expect(m.t, []any{state, reason, err}, []any{want.state, want.reason, nil})
		expect(m.t, asModel(*m.status(want.key), string(answer)), want)
	}
	m.checkIntegrity()
}

func (b box) checkIntegrity() {
	b.t.Helper()
	expect(b.t, b.text("SELECT group_concat(integrity_check) FROM pragma_integrity_check"), "ok")
}

func (b box) text(query string) (text string) {
	b.t.Helper()
	check.NoError(b.t, b.read.QueryRow(query).Scan(&text))
	return text
}

func (b box) rows() (n int) {
	check.NoError(b.t, b.read.QueryRow("SELECT count(*) FROM letters").Scan(&n))
	return n
}

func (b box) compact() {
	b.t.Helper()
	check.NoError(b.t, b.Compact(b.t.Context()))
}

func TestACompactedBoxMatchesItsModel(t *testing.T) {
	long.Only(t)
	for seed := range uint64(*modelSeeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "box.db")
			m := &boxModel{box: openBox(t, path), Rand: rand.New(rand.NewPCG(seed, 0)), wall: 1e12, numbers: map[string]int{}, settled: map[int]int64{}}
			for _, step := range slices.Concat([]int{0}, m.Perm(6), []int{0}) {
				m.post(500 + m.IntN(2500))
				m.deliver(fmt.Sprint(m.IntN(4)))
				switch step {
				case 1, 2:
					m.jump(m.Int64N(200*dayMillis) - 100*dayMillis)
				case 3:
					m.forget()
				case 4:
					m.box = openBox(t, path)
					m.run++
				}
				m.compact()
				m.compare()
			}
			if m.rows() > len(m.letters)*2/3 {
				t.Errorf("%d letters have %d rows", len(m.letters), m.rows())
			}
		})
	}
}

// addReadings adds letters to one lane, as a sensor that posts every 5 s does.
func (b box) addReadings(first, last int, state string) {
	check.Must(b.write.Exec(`WITH RECURSIVE n(i) AS (SELECT ?1 UNION ALL SELECT i + 1 FROM n WHERE i < ?2),
		t(i, at) AS (SELECT i, 1799020800000 + i * 5000 + i * i % 97 FROM n)
		INSERT INTO letters(key, chain, peer, service, posted, expires, state, last, size)
		SELECT format('%032x-%d', 7, i), ' history =', '', 'history', at, at + 30 * 86400000, ?3, ?4, 20 + i * i % 5 FROM t`,
		first, last, state, bob.String()))
}

func reading(n int) string { return fmt.Sprintf("%032x-%d", 7, n) }

func TestDeliveredReadingsTakeLittleSpace(t *testing.T) {
	long.Only(t)
	b := newBox(t)
	b.addReadings(1, *readings, Done)
	b.emptyLog()
	before := b.measure().file
	b.compact()
	d := b.measure()
	t.Logf("%d readings took %d bytes, and take %d, with a log of %d", *readings, before, d.file, d.log)
	if limit := int64(keptOutcomes*rowBytes+spareBytes+6**readings) + pointerMapBytes(d.file, b.pageBytes); d.file > limit || d.log > maxReserve {
		t.Errorf("want at most %d", limit)
	}
	count := 0
	for s, err := range b.List() {
		if count++; check.Must(s, err).Key != reading(count) || s.State != Done {
			t.Fatalf("letter %d is %+v", count, s)
		}
	}
	expect(t, count, *readings)
	b.checkIntegrity()
}

func TestPackedLettersKeepTheirOutcomes(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	b.addReadings(1, 600, Done)
	b.addReadings(601, 600+keptOutcomes, Waiting)
	check.Must(b.write.Exec(`UPDATE letters SET answer = x'01' WHERE seq = 10; UPDATE letters SET state = 'canceled' WHERE seq = 20;
		INSERT INTO letters_notes(seq, failures, waited) VALUES (30, 1, 0), (40, 0, 70000); DELETE FROM letters WHERE seq = 50;
		UPDATE letters SET posted = posted + 86400000 WHERE seq > 550`))
	before := slices.Collect(b.statuses)
	b.compact()
	expect(t, b.text("SELECT group_concat(seq) FROM letters WHERE seq <= 600"), "10,20,30,511,550,600")
	expect(t, b.text("SELECT group_concat(seq) FROM letters_notes"), "30")
	expect(t, slices.Collect(b.statuses), before)
	for _, n := range []int{1, 49, 510, 511, 512, 551} {
		state, reason, answer, err := b.Outcome(reading(n))
		expect(t, []any{state, reason, len(answer), err, b.status(reading(n)).Seq}, []any{Done, "", 0, nil, int64(n)})
	}
	for key, want := range map[string]error{
		reading(1): ErrSettled, reading(0): ErrUnknown, reading(50): ErrUnknown, reading(-300): ErrUnknown,
		reading(0) + "1": ErrUnknown, reading(0) + "9223372036854775807": ErrUnknown, "": ErrUnknown,
	} {
		_, err := b.Cancel(t.Context(), key, 0)
		expect(t, err, want)
	}
}

func (b box) statuses(yield func(modelLetter) bool) {
	for s, err := range b.List() {
		if !yield(asModel(check.Must(s, err), "")) {
			return
		}
	}
}

// Packing a few letters at a time would wear out the flash.
func TestLettersArePackedInLargeRounds(t *testing.T) {
	t.Parallel()
	const total = packSpan + keptOutcomes + 10
	b := newBox(t)
	b.addReadings(1, total, Waiting)
	b.compact()
	check.Must(b.write.Exec("UPDATE letters SET state = 'done' WHERE seq <= ?", packEvery))
	for seq := range int64(packEvery - 1) {
		expect(t, b.NoteDelivered(seq+1), false)
	}
	b.compact()
	expect(t, b.rows(), total)
	expect(t, b.NoteDelivered(packEvery), true)
	b.compact()
	expect(t, b.rows(), total-packEvery+packEvery/packBlock+1)
	expect(t, b.NoteDelivered(total), false)
}

func TestTheLatestLettersArePackedOnceTheyAreOld(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	b.addReadings(1, packSpan-1, Done)
	b.compact()
	b.addReadings(packSpan, packSpan+keptOutcomes-1, Done)
	for seq := range int64(keptOutcomes) {
		b.NoteDelivered(packSpan + seq)
	}
	b.compact()
	expect(t, b.rows(), keptOutcomes+packSpan/packBlock)
}

func TestAFullDiskPacksLettersBeforeItForgetsThem(t *testing.T) {
	b := newBox(t)
	b.addReadings(1, keptOutcomes+600, Done)
	b.emptyLog()
	setFreeSpace(t, lowSpace/2)
	expect(t, inTx(b, func(tx *Tx) (bool, error) { return tx.Admits(100) }), true)
	expect(t, []any{b.status(reading(1)).State, b.rows() < keptOutcomes+600}, []any{Done, true})
}

func TestAListSeesEachLetterOnceWhileTheyArePacked(t *testing.T) {
	t.Parallel()
	b := newBox(t)
	b.addReadings(1, 10, Done)
	count := int64(0)
	for s, err := range b.List() {
		if count++; count == 1 {
			b.addReadings(11, 20+keptOutcomes, Done)
			b.compact()
		}
		expect(t, check.Must(s, err).Seq, count)
	}
	expect(t, count, 20+keptOutcomes)
	expect(t, b.rows(), 1+keptOutcomes)
}

func FuzzADamagedPackInventsNoLaterLetter(f *testing.F) {
	f.Add([]byte{3, 2, 2, 0, 0, 4})
	f.Add([]byte{3, 1, 2})
	f.Add([]byte{3, 2, 0})
	f.Add(append([]byte{3, 2, 2}, make([]byte, 1000)...))
	f.Fuzz(func(t *testing.T, data []byte) {
		carrier := Status{Seq: math.MaxInt64, Key: reading(1000), packed: data}
		all := appendPacked([]Status{carrier}, carrier)
		isOrdered := slices.IsSortedFunc(all, func(a, b Status) int { return cmp.Compare(b.Seq, a.Seq) })
		if len(all) > packBlock || len(all) > 1 && all[1].Key == carrier.Key || len(data) < 10 && !isOrdered {
			t.Errorf("got %+v", all)
		}
	})
}
