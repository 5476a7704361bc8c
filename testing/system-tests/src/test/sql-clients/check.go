// Command check checks libSQL's Go client against a cluster. SqlClientsTest describes the environment and the modes.
package main

import (
	"database/sql"
	"fmt"
	"math"
	"os"
	"reflect"
	"regexp"
	"strings"
	"time"

	"github.com/tursodatabase/libsql-client-go/libsql"
)

var (
	urls         = strings.Split(os.Getenv("SQL_URLS"), ",")
	notCommitted = regexp.MustCompile("SQLITE_BUSY|UNAVAILABLE")
)

func must[T any](value T, err error) T {
	equal(err, nil)
	return value
}

func equal(actual, expected any) {
	if !reflect.DeepEqual(actual, expected) {
		panic(fmt.Sprintf("got %v, expected %v", actual, expected))
	}
}

func fails(db *sql.DB, statement, text string) {
	if _, err := db.Exec(statement); err == nil || !strings.Contains(err.Error(), text) {
		panic(fmt.Sprintf("got %v, expected an error with %s", err, text))
	}
}

func connect(node int, token string) *sql.DB {
	return sql.OpenDB(must(libsql.NewConnector(urls[node%len(urls)], libsql.WithAuthToken(token))))
}

func value(db *sql.DB, query string, arguments ...any) (result any) {
	equal(db.QueryRow(query, arguments...).Scan(&result), nil)
	return result
}

func features(node int) {
	db := connect(node, os.Getenv("SQL_TOKEN"))
	reader := connect(node+1, os.Getenv("SQL_READ_TOKEN"))
	must(db.Exec("DROP TABLE IF EXISTS go; CREATE TABLE go(id INTEGER PRIMARY KEY, v)"))
	for _, v := range []any{int64(math.MaxInt64), int64(math.MinInt64), 0.1, "Zoë \"😀\"\n", nil, []byte{0, 255}} {
		id := must(must(db.Exec("INSERT INTO go(v) VALUES (:v)", sql.Named("v", v))).LastInsertId())
		equal(value(db, "SELECT v FROM go WHERE id = ?", id), v)
	}

	fails(db, "BEGIN; INSERT INTO go VALUES (7, 0); INSERT INTO go VALUES (1, 0); COMMIT", "UNIQUE")
	transaction := must(db.Begin())
	must(transaction.Exec("INSERT INTO go(v) VALUES (0)"))
	equal(value(reader, "SELECT count(*) FROM go"), int64(6))
	equal(transaction.Commit(), nil)
	equal(value(reader, "SELECT count(*) FROM go"), int64(7))

	fails(connect(node, "wrong"), "SELECT 1", "UNAUTHORIZED")
	fails(reader, "DELETE FROM go", "read-only")
}

func overWebSocket() {
	url := "ws" + strings.TrimPrefix(urls[1], "http")
	db := sql.OpenDB(must(libsql.NewConnector(url, libsql.WithAuthToken(os.Getenv("SQL_TOKEN")))))
	transaction := must(db.Begin())
	must(transaction.Exec("INSERT INTO go VALUES (?, ?)", 100, "socket"))
	equal(transaction.Commit(), nil)
	equal(value(db, "SELECT v FROM go WHERE id = 100"), "socket")
}

func transfer(node, number int) error {
	db := connect(node, os.Getenv("SQL_TOKEN"))
	defer db.Close()
	transaction, err := db.Begin()
	if err != nil {
		return err
	}
	defer transaction.Rollback()
	if _, err := transaction.Exec("INSERT INTO transfer VALUES ('go', ?)", number); err != nil {
		return err
	}
	var balance int64
	if err := transaction.QueryRow("SELECT balance FROM account").Scan(&balance); err != nil {
		return err
	}
	if _, err := transaction.Exec("UPDATE account SET balance = ?", balance+1); err != nil {
		return err
	}
	return transaction.Commit()
}

func transfers(stopFile string) {
	deadline := time.Now().Add(3 * time.Minute)
	done, unknown := 0, false
	for attempt := 0; time.Now().Before(deadline); attempt++ {
		if _, err := os.Stat(stopFile); err == nil && !unknown {
			fmt.Println(done)
			return
		}
		time.Sleep(20 * time.Millisecond)
		err := transfer(attempt, done)
		if err != nil && !strings.Contains(err.Error(), "UNIQUE") {
			unknown = unknown || !notCommitted.MatchString(err.Error())
			continue
		}
		if err != nil && !unknown {
			panic("a transaction that was reported as failed has committed")
		}
		done, unknown = done+1, false
	}
	panic("the transfers timed out")
}

func main() {
	if os.Args[1] == "transfers" {
		transfers(os.Args[2])
		return
	}
	for node := range urls {
		features(node)
	}
	overWebSocket()
}
