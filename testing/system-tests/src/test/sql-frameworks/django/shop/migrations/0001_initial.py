from django.db import migrations, models


class Migration(migrations.Migration):
    operations = (
        migrations.CreateModel(
            "Account",
            [
                ("id", models.AutoField(primary_key=True)),
                ("name", models.TextField()),
                ("email", models.TextField(null=True)),
                ("code", models.TextField(null=True, unique=True)),
            ],
            {"db_table": "account", "constraints": [models.CheckConstraint(condition=~models.Q(code="x"), name="valid_code")]},
        ),
        # Django 5 cannot declare ON DELETE CASCADE in the database.
        migrations.RunSQL(
            ["CREATE TABLE purchase (id INTEGER PRIMARY KEY, account_id INTEGER NOT NULL REFERENCES account (id) ON DELETE CASCADE)"],
            state_operations=[
                migrations.CreateModel(
                    "Purchase",
                    [("id", models.AutoField(primary_key=True)), ("account", models.ForeignKey("shop.Account", models.DO_NOTHING))],
                    {"db_table": "purchase"},
                )
            ],
        ),
    )
