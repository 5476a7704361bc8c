from alembic import op
from sqlalchemy import CheckConstraint, Column, ForeignKey, Integer, Text

revision = "1"
down_revision = None


def upgrade() -> None:
    op.create_table(
        "account",
        Column("id", Integer, primary_key=True),
        Column("name", Text, nullable=False),
        Column("email", Text),
        Column("code", Text, unique=True),
        CheckConstraint("length(code) = 4"),
    )
    op.create_table(
        "purchase",
        Column("id", Integer, primary_key=True),
        Column("account_id", Integer, ForeignKey("account.id", ondelete="CASCADE"), nullable=False),
    )
