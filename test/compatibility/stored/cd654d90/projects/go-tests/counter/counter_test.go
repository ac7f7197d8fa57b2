package counter

import (
	"testing"
	"time"
)

func TestAdds(t *testing.T) {
	c := &Counter{}
	go c.Add()
	go c.Add()
	time.Sleep(time.Minute)
	if total := c.Total(); total != 2 {
		t.Fatalf("the total is %d, not 2", total)
	}
}
