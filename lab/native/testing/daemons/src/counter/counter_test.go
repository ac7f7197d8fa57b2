package counter

import (
	"testing"
	"time"

	tester "example.com/daemons/tester1"
)

func TestRestart(t *testing.T) {
	first, other := tester.Start("counterd", "first"), tester.Start("counterd", "other")
	first.Call()
	if answer, _ := first.Call(); answer != 2 {
		t.Fatalf("the second answer is %d", answer)
	}
	first.Kill()
	if _, err := first.Call(); err == nil {
		t.Fatal("a killed server answers")
	}
	if answer, _ := other.Call(); answer != 1 {
		t.Fatalf("the other server answers %d", answer)
	}
	time.Sleep(1500 * time.Millisecond)
	first = tester.Start("counterd", "first")
	defer first.Kill()
	defer other.Kill()
	if answer, _ := first.Call(); answer != 1 {
		t.Fatalf("the restarted server answers %d", answer)
	}
}

func TestRaceInOneProcess(t *testing.T) {
	tester.Start("counterd", "racy").Call()
	time.Sleep(2 * time.Second)
}
