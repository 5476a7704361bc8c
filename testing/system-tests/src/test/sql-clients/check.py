"""Checks libSQL's Python client against a cluster. SqlClientsTest describes the environment and the modes."""

import contextlib
import os
import re
import sys
import time
from collections.abc import Iterator
from typing import Any

import libsql  # type: ignore[import-untyped]

URLS = os.environ["SQL_URLS"].split(",")


def connect(node: int, token: str = os.environ["SQL_TOKEN"]) -> Any:
    return libsql.connect(URLS[node % len(URLS)], auth_token=token)


@contextlib.contextmanager
def fails(text: str) -> Iterator[None]:
    try:
        yield
    except ValueError as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"expected an error with {text}")


def features(node: int) -> None:
    db = connect(node)
    reader = connect(node + 1, os.environ["SQL_READ_TOKEN"])
    db.executescript("DROP TABLE IF EXISTS py; CREATE TABLE py(id INTEGER PRIMARY KEY, v)")
    rows = [(2**63 - 1,), (-(2**63),), (0.1,), ('Zoë "😀"\n',), (None,), (b"\x00\xff",)]
    # The client sends an integer argument beyond 32 bits as a float, so those go as text.
    db.executemany("INSERT INTO py(v) VALUES (CAST(? AS INTEGER))", [(str(row[0]),) for row in rows[:2]])
    db.executemany("INSERT INTO py(v) VALUES (?)", rows[2:])
    db.commit()
    stored = db.execute("SELECT v FROM py ORDER BY id").fetchall()
    assert stored == rows, stored

    with fails("UNIQUE"):
        db.executemany("INSERT INTO py VALUES (?, 0)", [(7,), (1,)])
    db.rollback()
    assert db.execute("INSERT INTO py(v) VALUES (0)").lastrowid == 7
    assert reader.execute("SELECT count(*) FROM py").fetchall() == [(6,)]
    db.commit()
    assert reader.execute("SELECT count(*) FROM py").fetchall() == [(7,)]

    with fails("UNAUTHORIZED"):
        connect(node, "wrong").execute("SELECT 1")
    with fails("read-only"):
        reader.execute("DELETE FROM py")


def transfers(stop_file: str) -> None:
    deadline = time.monotonic() + 180
    done = attempt = 0
    unknown = False
    while unknown or not os.path.exists(stop_file):
        assert time.monotonic() < deadline, "the transfers timed out"
        time.sleep(0.02)
        attempt += 1
        db = connect(attempt)
        try:
            db.execute("INSERT INTO transfer VALUES ('python', ?)", (done,))
            [balance] = db.execute("SELECT balance FROM account").fetchall()
            db.execute("UPDATE account SET balance = ? + 1", balance)
            db.commit()
        except ValueError as error:
            with contextlib.suppress(ValueError):
                db.rollback()
            if "UNIQUE" not in str(error):
                unknown = unknown or not re.search("SQLITE_BUSY|UNAVAILABLE", str(error))
                continue
            assert unknown, "a transaction that was reported as failed has committed"
        finally:
            db.close()
        done += 1
        unknown = False
    print(done)


def restart(marker: str) -> None:
    idle, writer = connect(1), connect(1)
    assert idle.execute("SELECT 1").fetchall() == [(1,)]
    writer.execute("INSERT INTO item VALUES ('lost', 0)")
    open(marker, "x").close()
    deadline = time.monotonic() + 180
    while os.path.exists(marker):
        assert time.monotonic() < deadline, "the restart timed out"
        time.sleep(0.05)

    assert idle.execute("SELECT 2").fetchall() == [(2,)]
    with fails("STREAM_EXPIRED"):
        writer.execute("INSERT INTO item VALUES ('lost', 0)")
    with fails("STREAM_EXPIRED"):
        writer.commit()
    writer.rollback()
    assert writer.execute("SELECT count(*) FROM item WHERE name = 'lost'").fetchall() == [(0,)]


if sys.argv[1] == "transfers":
    transfers(sys.argv[2])
elif sys.argv[1] == "restart":
    restart(sys.argv[2])
else:
    for index in range(len(URLS)):
        features(index)
