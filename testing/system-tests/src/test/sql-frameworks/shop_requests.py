import sys
import traceback
from collections.abc import Callable


def serve(**handlers: Callable[[str], None]) -> None:
    """Runs each line of standard input as a request, in the protocol of ShopProcess."""
    for line in sys.stdin:
        verb, name = line.split()
        try:
            handlers[verb](name)
            print("response: ok", flush=True)
        except Exception:  # noqa: BLE001 (a web server also survives any failed request)
            traceback.print_exc()
            print("response: failed", flush=True)
