package main

import (
	"bytes"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

func freeURL(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return "http://" + listener.Addr().String()
}

// startEtcd starts the etcd in the directory QUORLITE_ETCD_BIN, and returns a client of it.
func startEtcd(t *testing.T) *clientv3.Client {
	bin := os.Getenv("QUORLITE_ETCD_BIN")
	if bin == "" {
		t.Skip("no etcd; set QUORLITE_ETCD_BIN to the output of .ci/install-etcd")
	}
	url, peer := freeURL(t), freeURL(t)
	server := exec.Command(filepath.Join(bin, "etcd"), "--data-dir", t.TempDir(),
		"--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", peer,
		"--initial-advertise-peer-urls", peer, "--initial-cluster", "default="+peer)
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = server.Process.Kill()
		_ = server.Wait()
	})
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{url}, Logger: zap.NewNop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = client.Close() })
	return client
}

func TestCountsTheUpdatesThatTheServerStored(t *testing.T) {
	client := startEtcd(t)
	var output bytes.Buffer
	input := `{"request": "update", "clients": 7, "seconds": 0.3}
		{"request": "update", "clients": 4, "seconds": 0.5, "perSecond": 40}
		{"request": "get", "clients": 3, "seconds": 0.25, "perSecond": 40}
		{"request": "list", "clients": 2, "seconds": 0.25, "perSecond": 8}`

	server, err := prepareStore(t.Context(), client, headlineData)
	if err != nil {
		t.Fatal(err)
	}

	if err := serve(t.Context(), server, strings.NewReader(input), &output); err != nil {
		t.Fatal(err)
	}

	lines := strings.Split(strings.TrimSpace(strings.TrimPrefix(output.String(), "ready\n")), "\n")
	if len(lines) != 4 {
		t.Fatalf("expected 4 results, got %q", lines)
	}
	results := make([]result, len(lines))
	for i, line := range lines {
		if err := json.Unmarshal([]byte(line), &results[i]); err != nil || results[i].Errors != 0 {
			t.Fatalf("result %q: %v", line, err)
		}
	}
	if results[1].Operations != 20 || results[2].Operations != 10 || results[3].Operations != 2 {
		t.Errorf("expected 20, 10 and 2 operations at the fixed rates, got %+v", results[1:])
	}
	stored, err := client.Get(t.Context(), "any")
	if err != nil {
		t.Fatal(err)
	}
	if expected := int64(1 + headlineData.count + results[0].Operations + 20); stored.Header.Revision != expected {
		t.Errorf("the server is at revision %d, expected %d", stored.Header.Revision, expected)
	}
}

func TestReportsWrongResponses(t *testing.T) {
	client := startEtcd(t)
	all, err := createObjects(t.Context(), client, headlineData)
	if err != nil {
		t.Fatal(err)
	}
	events := startWatch(t.Context(), client, all.revision())
	// The watch has no event for this revision, and object 0 is missing afterwards.
	if _, err := client.Put(t.Context(), "/other", ""); err != nil {
		t.Fatal(err)
	}
	deleted, err := client.Delete(t.Context(), keyOf(0))
	if err != nil {
		t.Fatal(err)
	}

	for name, send := range map[string]request{"update": all.update, "get": all.get, "list": all.list} {
		if withTimeout(t.Context(), send, 0) == nil {
			t.Errorf("%s succeeded although an object is missing", name)
		}
	}
	if err := events.await(deleted.Header.Revision); err == nil || !strings.Contains(err.Error(), "expected") {
		t.Errorf("the watch did not report its gap: %v", err)
	}
}

// Neither the batch nor the number of watches divides the number of objects.
func TestBatchesAndRangeWatchesCoverEachObjectOnce(t *testing.T) {
	client := startEtcd(t)
	data := dataSet{count: 503, bytes: 10, batch: 8, watches: 70}
	all, err := createObjects(t.Context(), client, data)
	if err != nil {
		t.Fatal(err)
	}
	if err := withTimeout(t.Context(), all.list, 0); err != nil {
		t.Fatal(err)
	}
	ranges := startRangeWatches(t.Context(), client, all.revision(), data)

	if err := createAll(t.Context(), data.count, 1, all.update); err != nil {
		t.Fatal(err)
	}

	if err := ranges.await(all.revision()); err != nil {
		t.Fatal(err)
	}
	if expected := int64(1 + 63 + 503); ranges.revision.Load() != expected {
		t.Errorf("the watches are at revision %d, expected %d", ranges.revision.Load(), expected)
	}
}

func TestReportsWrongResponsesOfAPIServer(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, received *http.Request) {
		if received.Method == http.MethodPost {
			response.WriteHeader(http.StatusTooManyRequests)
		}
		_, _ = response.Write([]byte(`{"metadata": {"resourceVersion": "7"}, "binaryData": {}}`))
	}))
	defer server.Close()
	all := &configMaps{client: server.Client(), url: server.URL, bytes: 1, versions: []string{"7"}}

	for expected, send := range map[string]request{
		"429": all.create, "left the resource version": all.update, "returned 1 objects": all.list,
	} {
		if err := withTimeout(t.Context(), send, 0); err == nil || !strings.Contains(err.Error(), expected) {
			t.Errorf("got %v, expected an error with %q", err, expected)
		}
	}
}

func TestSummarizesAllClients(t *testing.T) {
	tallies := []tally{{errors: 1}, {errors: 2}}
	for millis := 200; millis > 0; millis-- {
		client := &tallies[millis%2]
		client.latencies = append(client.latencies, time.Duration(millis)*time.Millisecond)
	}

	expected := result{Operations: 200, Errors: 3, Seconds: 2, P50Millis: 100, P99Millis: 198, MaxMillis: 200}
	if got := summarize(tallies, 2*time.Second); got != expected {
		t.Errorf("got %+v, expected %+v", got, expected)
	}
}

func TestShapesCountMissingKeysAsErrors(t *testing.T) {
	server, err := prepareBursts(clientv3.Config{Endpoints: startEtcd(t).Endpoints(), Logger: zap.NewNop()}, 500)
	if err != nil {
		t.Fatal(err)
	}
	defer server.bursts.Close()
	defer server.bursts.bystander.Close()
	for _, name := range strings.Fields("fill gets lists keys-only counts newest catch-up snapshot hash delete compact") {
		measured, err := phase{Request: name}.run(t.Context(), server)
		if err != nil || measured.Errors != 0 || measured.Operations == 0 {
			t.Fatalf("%s: %+v, %v", name, measured, err)
		}
	}
	if measured, _ := (phase{Request: "lists"}).run(t.Context(), server); measured.Errors != 9 {
		t.Fatalf("lists of deleted keys: %+v", measured)
	}
}
