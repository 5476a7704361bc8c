from sqlalchemy import ForeignKey, delete, text
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column, relationship

from database import engine
from shop_requests import serve


class Base(DeclarativeBase):
    pass


class Purchase(Base):
    __tablename__ = "purchase"
    id: Mapped[int] = mapped_column(primary_key=True)
    account_id: Mapped[int] = mapped_column(ForeignKey("account.id"))


class Account(Base):
    __tablename__ = "account"
    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str]
    email: Mapped[str]
    purchases: Mapped[list[Purchase]] = relationship()


def add_account(name: str) -> None:
    with Session(engine) as session, session.begin():
        session.add(Account(name=name, email=f"{name}@example.com", purchases=[Purchase(), Purchase()]))


def delete_account(name: str) -> None:
    with Session(engine) as session, session.begin():
        session.execute(delete(Account).where(Account.name == name))


def add_around_rollback(name: str) -> None:
    with Session(engine) as session, session.begin():
        nested = session.begin_nested()
        session.add(Account(name="undone", email=""))
        session.flush()
        nested.rollback()
        session.add(Account(name=name, email="", purchases=[Purchase(), Purchase()]))
    with Session(engine) as session, session.begin_nested():  # the outer transaction is rolled back
        session.add(Account(name="undone", email=""))


def count_rows(_: str) -> None:
    with Session(engine) as session:
        numbers = text("WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 10000) SELECT i FROM n")
        assert list(session.scalars(numbers)) == list(range(1, 10001))
        assert list(session.scalars(numbers).yield_per(100)) == list(range(1, 10001))


serve(add=add_account, delete=delete_account, nested=add_around_rollback, count=count_rows)
