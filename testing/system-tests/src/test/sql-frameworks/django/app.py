from collections.abc import Iterator
from contextlib import contextmanager

import django
from django.core import signals
from django.db import transaction

from shop_requests import serve

django.setup()

from shop.models import Account, Purchase


@contextmanager
def request() -> Iterator[None]:
    """Sends the signals of a web request, at which Django checks and closes connections."""
    signals.request_started.send(None)
    try:
        yield
    finally:
        signals.request_finished.send(None)


def add_account(name: str) -> None:
    with request(), transaction.atomic():
        account = Account.objects.create(name=name, email=f"{name}@example.com")
        Purchase.objects.create(account=account)
        Purchase.objects.create(account=account)


def delete_account(name: str) -> None:
    with request():
        Account.objects.filter(name=name).delete()


serve(add=add_account, delete=delete_account)
