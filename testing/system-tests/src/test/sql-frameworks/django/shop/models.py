from django.db import models


class Account(models.Model):
    id = models.AutoField(primary_key=True)
    name = models.TextField()
    email = models.TextField()

    class Meta:
        db_table = "account"


class Purchase(models.Model):
    id = models.AutoField(primary_key=True)
    # With models.CASCADE, Django would delete the rows itself, and the test would not depend on the database's cascade.
    account = models.ForeignKey(Account, models.DO_NOTHING)

    class Meta:
        db_table = "purchase"
