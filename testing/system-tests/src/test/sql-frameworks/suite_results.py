import re
import sys
from collections import Counter

PASSED = "passed"
SKIPPED = "skipped"


def compare(sqlite: dict[str, str], quorlite: dict[str, str], documented: str) -> None:
    """Exits with 1 unless each test that passes on SQLite also passes on Quorlite, or fails in a way that the manual states.

    A result is PASSED, SKIPPED or the error. The pattern `documented` is searched in "TEST: ERROR".
    """
    for name, results in (("SQLite", sqlite), ("Quorlite", quorlite)):
        print(name, dict(Counter(each if each in (PASSED, SKIPPED) else "failed" for each in results.values())))
    worse = [f"{test}: {quorlite.get(test, 'did not run')}" for test in sqlite if sqlite[test] == PASSED != quorlite.get(test)]
    unexpected = [line for line in worse if not re.search(documented, line, re.DOTALL)]
    print(*(line[:500] for line in unexpected), sep="\n")
    sys.exit(1 if unexpected or PASSED not in quorlite.values() else 0)
