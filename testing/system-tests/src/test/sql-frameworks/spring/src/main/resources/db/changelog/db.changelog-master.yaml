databaseChangeLog:
  - include: {file: db/changelog/1-create.yaml}
  - include: {file: db/changelog/2-change-account.yaml}
