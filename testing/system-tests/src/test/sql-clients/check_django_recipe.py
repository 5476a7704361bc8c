"""Runs the same Django code with a settings module of the manual and on plain SQLite, and compares the results.

The arguments are the module's name and the seeds of the random transactions. SqlClientsTest describes the environment.
"""

import contextlib
import functools
import importlib
import random
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path

import django
from django.conf import settings
from django.db import IntegrityError, connections, models, transaction

sys.path.insert(0, str(Path(__file__).with_name("django-recipe")))
directory = tempfile.TemporaryDirectory()
settings.configure(
    DATABASES={
        "default": importlib.import_module(sys.argv[1]).DATABASES["default"],
        "sqlite": {"ENGINE": "django.db.backends.sqlite3", "NAME": f"{directory.name}/reference.db"},
    }
)
django.setup()


class Part(models.Model):  # type: ignore[misc]
    parent = models.ForeignKey("self", models.DO_NOTHING, null=True)

    class Meta:
        app_label = "recipe"


def attempt(action: Callable[[], object]) -> object:
    """Returns the result of an action, or the class of its exception."""
    try:
        return action()
    except Exception as error:  # noqa: BLE001 (a web server also survives any failed request)
        return type(error)


def commit_after_nested_rollback(alias: str) -> None:
    with transaction.atomic(alias):
        Part.objects.using(alias).create(id=1)
        with contextlib.suppress(IntegrityError), transaction.atomic(alias):
            Part.objects.using(alias).create(id=1)


def commit_with_missing_parent(alias: str) -> None:
    with transaction.atomic(alias):
        Part.objects.using(alias).create(id=1, parent_id=2)  # the foreign key is deferred, so COMMIT fails


def read_in_chunks(alias: str) -> list[int]:
    parts = Part.objects.using(alias)
    parts.bulk_create(Part(id=key) for key in range(1, 1001))
    return [len(parts.all()), len(list(parts.iterator(chunk_size=1)))]


def random_transactions(seed: int, alias: str) -> list[object]:
    """Runs nested blocks whose writes can violate the primary key and the foreign key, and returns the outcome of each step."""
    generator = random.Random(seed)
    parts = Part.objects.using(alias)
    outcomes: list[object] = []

    def step(depth: int) -> object:
        key = generator.randint(1, 8)
        match generator.randrange(6 if depth < 3 else 4):
            case 0 | 1:
                return parts.create(id=key, parent_id=generator.choice([None, None, 1, 2])).id
            case 2:
                return parts.filter(id=key).delete()
            case 3:
                return sorted(part.id for part in parts.iterator(chunk_size=2))
        with transaction.atomic(alias, savepoint=key != 1):
            transaction.on_commit(lambda: outcomes.append("committed"), alias)
            for _ in range(3):
                outcomes.append(attempt(lambda: step(depth + 1)))
            if generator.random() < 0.3:
                raise InterruptedError
        return None

    for _ in range(15):
        outcomes.append(attempt(lambda: step(0)))
    return outcomes


def observe(scenario: Callable[[str], object], alias: str) -> object:
    """Returns a scenario's outcome, the outcome of one more write, and the rows that a new connection then finds."""
    parts = Part.objects.using(alias)
    parts.all().delete()
    outcomes = [attempt(lambda: scenario(alias)), attempt(lambda: parts.create(id=-1).id)]
    connections[alias].close()
    return outcomes, parts.count(), list(parts.order_by("id").values_list()[:10])


scenarios: list[Callable[[str], object]] = [commit_after_nested_rollback, commit_with_missing_parent, read_in_chunks]
scenarios += [functools.partial(random_transactions, int(seed)) for seed in sys.argv[2:]]
try:
    for connection in connections.all():
        with connection.schema_editor() as editor:
            editor.execute("DROP TABLE IF EXISTS recipe_part")
            editor.create_model(Part)
    for each in scenarios:
        actual, expected = observe(each, "default"), observe(each, "sqlite")
        if actual != expected:
            print(f"{each}\n  Quorlite: {actual}\n  SQLite:   {expected}")
    print(f"compared {len(scenarios)} scenarios")
finally:
    connections.close_all()  # each WebSocket has a thread that would keep the program running
    directory.cleanup()
