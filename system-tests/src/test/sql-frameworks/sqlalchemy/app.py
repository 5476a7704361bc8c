from sqlalchemy import ForeignKey, delete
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


serve(add=add_account, delete=delete_account)
