"""django-libsql-backend over HTTP, which uses version 1 of the protocol."""

import os

INSTALLED_APPS = ["shop"]
DATABASES = {"default": {"ENGINE": "django_libsql", "NAME": os.environ["SQL_URL"], "AUTH_TOKEN": os.environ["SQL_TOKEN"]}}
