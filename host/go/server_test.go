package raftsim

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
)

const initLine = `{"src":"sim","dest":"n2","body":{"type":"init","protocol":2,"node_id":"n2",` +
	`"node_ids":["n1","n2","n3"],"voters":["n1","n2"],"learners":["n3"],"electionTimeoutMinUs":150,` +
	`"electionTimeoutMaxUs":300,"heartbeatUs":50,"noopOnElection":true,"maxEntriesPerMessage":8,` +
	`"maxInflight":4,"clockDriftPpm":7,"options":{"a":1},"diagnostics":true,"future":[{"x":"]}"}],` +
	`"durable":{"term":3,"votedFor":"n1","commitIndex":5,"snapshot":{"index":4,"term":2,"data":[1],"context":"e"},` +
	`"trailing":[{"term":2,"kind":"noop"}],"entries":[{"term":3,"command":{"k":"\"}"}},` +
	`{"term":3,"kind":"config","configuration":{"voters":["n1"],"outgoing":["n2"],"learners":[]}}],` +
	`"bytes":{"wal":"AQI="}}},"random":9,"clock":{"earliestUs":1,"latestUs":2}}`

const tickLine = `{"src":"sim","dest":"n2","body":{"type":"timer","timer":"tick"},"random":1}`

type stepFunc func(in *Input, out *Output)

func (f stepFunc) Step(in *Input, out *Output) { f(in, out) }

// replies returns the replies of a server to lines, which follow an init line.
func replies(t *testing.T, step stepFunc, lines ...string) []string {
	t.Helper()
	var w bytes.Buffer
	input := strings.Join(append([]string{initLine}, lines...), "\n") + "\n"
	if err := Serve(func(*Config, *Output) Server { return step }, strings.NewReader(input), &w); err != nil {
		t.Fatal(err)
	}
	all := strings.Split(strings.TrimSuffix(w.String(), "\n"), "\n")
	for _, reply := range all {
		if !json.Valid([]byte(reply)) {
			t.Fatalf("not JSON: %s", reply)
		}
	}
	return all[1:]
}

func expect(t *testing.T, got, want interface{}) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestInit(t *testing.T) {
	_, config, err := new(Input).decode(JSON(initLine))
	expect(t, err, nil)
	expect(t, config, &Config{
		ID: 2, Peers: []ID{1, 2, 3}, Bootstrap: Configuration{Voters: []ID{1, 2}, Learners: []ID{3}},
		ElectionTimeoutMinUs: 150, ElectionTimeoutMaxUs: 300, HeartbeatUs: 50, NoopOnElection: true,
		MaxEntriesPerMessage: 8, MaxInflight: 4, ClockDriftPpm: 7, Options: JSON(`{"a":1}`), Diagnostics: true,
		Random: 9, Clock: Clock{1, 2},
		Durable: Durable{
			Term: 3, VotedFor: 1, CommitIndex: 5,
			Snapshot: &Snapshot{Index: 4, Term: 2, Data: JSON(`[1]`), Context: JSON(`"e"`)},
			Trailing: []Entry{{Term: 2}},
			Entries: []Entry{
				{Term: 3, Command: JSON(`{"k":"\"}"}`)},
				{Term: 3, Configuration: &Configuration{Voters: []ID{1}, Outgoing: []ID{2}}},
			},
			Blobs: map[string][]byte{"wal": {1, 2}},
		},
	})
}

func TestInputs(t *testing.T) {
	for body, want := range map[string]Input{
		`{"type":"persisted","token":4}`:                           {Type: Persisted, Token: 4},
		`{ "type": "applied", "index": 4 }`:                        {Type: Applied, Index: 4},
		`{"type":"snapshot","index":4,"data":null}`:                {Type: SnapshotTaken, Index: 4, Data: JSON(`null`)},
		`{"type":"propose","id":"c\u00e9","command":-1.5e3}`:       {Type: Propose, RequestID: "cé", Command: JSON(`-1.5e3`)},
		`{"type":"reconfigure","id":"o","voters":["n12"]}`:         {Type: Reconfigure, RequestID: "o", Voters: []ID{12}},
		`{"type":"sendFailed","to":"n3","message":{"type":"ask"}}`: {Type: SendFailed, To: 3, Body: JSON(`{"type":"ask"}`)},
		`{"type":"writeFailed","token":2,"reason":"full"}`:         {Type: WriteFailed, Token: 2, Reason: "full"},
	} {
		var in Input
		_, _, err := in.decode(JSON(`{"src":"sim","body":` + body + `}`))
		expect(t, err, nil)
		expect(t, in, want)
	}
}

func TestMessageNamedLikeAnInput(t *testing.T) {
	var in Input
	_, config, err := in.decode(JSON(`{"src":"n3","body":{"type":"init"}}`))
	expect(t, err, nil)
	expect(t, config, (*Config)(nil))
	expect(t, in, Input{Type: Message, From: 3, Body: JSON(`{"type":"init"}`)})
}

func TestMalformedLines(t *testing.T) {
	for line, want := range map[string]string{
		tickLine:                               "expected an init line first",
		`{"src":"sim","body":{"type":"init"}}`: "expected protocol 2",
		`{"src":"x","body":{}}`:                "expected the name of a server",
		`{"src":"sim"}`:                        "expected the fields src and body",
		`{"src":"sim","body":{"index":-1}}`:    "expected a non-negative integer",
	} {
		err := Serve(nil, strings.NewReader(line), new(bytes.Buffer))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", line, err, want)
		}
	}
	for end := range initLine {
		if _, _, err := new(Input).decode(JSON(initLine[:end])); err == nil {
			t.Errorf("the first %d bytes of a line were accepted", end)
		}
	}
}

func TestEffects(t *testing.T) {
	got := replies(t, func(_ *Input, out *Output) {
		out.SaveHardState(2, None)
		token := out.AppendEntries(1, []Entry{{Term: 2}, {Term: 2, Command: JSON(`7`)}})
		out.Logf("a %q", "b")
		out.Send(3, new(Object).Text("type", "ask").Bytes("data", []byte{1}).JSON(), token)
	}, tickLine, initLine, tickLine)
	want := `{"effects":[{"type":"saveHardState","term":2,"votedFor":null},` +
		`{"type":"appendEntries","after":1,"entries":[{"term":2,"kind":"noop"},{"term":2,"command":7}]},` +
		`{"type":"log","text":"a \"b\""},{"type":"send","dest":"n3","body":{"type":"ask","data":"AQ=="},"requires":2}]}`
	// The second incarnation numbers its writes from 1 again.
	expect(t, got, []string{want, `{"effects":[]}`, want})
}

func TestQuietInputs(t *testing.T) {
	deferring := strings.TrimSuffix(tickLine, "}") + `,"deferredTicks":[4294967295,0],"deferredToken":3}`
	got := replies(t, func(in *Input, out *Output) {
		if in.DeferredToken != 0 {
			expect(t, in.DeferredTicks, []uint32{4294967295, 0})
			out.QuietTicks(uint64(in.DeferredToken))
			out.QuietWrites()
		}
	}, deferring, tickLine)
	expect(t, got, []string{`{"effects":[],"quietTicks":3,"quietWrites":true}`, `{"effects":[]}`})
}

func TestViewIsAPatch(t *testing.T) {
	members := &Configuration{Voters: []ID{1, 2}}
	views := []View{
		{Role: Leader, Term: 1, Configuration: members, Progress: []Progress{{1, 0, 1}, {2, 0, 1}}},
		{Role: Leader, Term: 1, Configuration: members, Progress: []Progress{{1, 0, 1}, {2, 0, 1}}},
		{Role: Leader, Term: 1, CommitIndex: 1, Progress: []Progress{{2, 1, 2}}},
		{Role: Leader, Term: 2, CommitIndex: 1, Progress: []Progress{{2, 1, 2}}},
	}
	got := replies(t, func(_ *Input, out *Output) {
		out.Show(&views[0])
		views = views[1:]
	}, tickLine, tickLine, tickLine, tickLine)
	const slot0, slot1 = `{"matchIndex":0,"nextIndex":1}`, `{"matchIndex":1,"nextIndex":2}`
	expect(t, got, []string{
		`{"effects":[],"view":{"role":"leader","term":1,"configuration":{"voters":["n1","n2"],"outgoing":[],"learners":[]},` +
			`"progress":{"n1":` + slot0 + `,"n2":` + slot0 + `}}}`,
		`{"effects":[]}`,
		`{"effects":[],"view":{"commitIndex":1,"progress":{"n2":` + slot1 + `,"n1":null}}}`,
		`{"effects":[],"view":{"role":"leader","term":2,"progress":{"n2":` + slot1 + `}}}`,
	})
}

func TestPanicIsReportedAndTheProcessContinues(t *testing.T) {
	var empty []int
	got := replies(t, func(in *Input, _ *Output) { _ = empty[in.Random] }, tickLine, initLine)
	report := JSON(got[0]).Field("panic")
	expect(t, report.Field("reason").Text(), "runtime error: index out of range [1] with length 0")
	if at := report.Field("at").Text(); !strings.Contains(at, "server_test.go:") {
		t.Errorf("the panic is placed at %s", at)
	}
	expect(t, got[1], `{"effects":[]}`)
}

func TestSourcesAreSentOnlyOnRequest(t *testing.T) {
	step := func(in *Input, out *Output) {
		out.Source("term", "sets it", Stack())
		if in.Type == Applied {
			panic("no entry")
		}
	}
	withSources := strings.Replace(initLine, `"diagnostics"`, `"sources":true,"diagnostics"`, 1)
	applied := `{"src":"sim","dest":"n2","body":{"type":"applied","index":1},"random":1}`
	got := replies(t, step, tickLine, withSources, tickLine, applied)
	expect(t, got[:2], []string{`{"effects":[]}`, `{"effects":[],"sources":[]}`})
	for i, want := range []string{"term: sets it", "handle: panics"} {
		var seen []string
		JSON(got[2+i]).Field("sources").Items(func(note JSON) {
			seen = append(seen, note.Field("action").Text()+": "+note.Field("text").Text())
			note.Field("stack").Items(func(frame JSON) { seen = append(seen, frame.Field("function").Text()) })
		})
		expect(t, seen, []string{want, "TestSourcesAreSentOnlyOnRequest.func1", "stepFunc.Step"})
	}
}
