#!/bin/sh
set -e
node-agent sql shop -c "PRAGMA quorlite_foreign_keys = OFF"
python -m django migrate --settings settings_https
node-agent sql shop -c "PRAGMA quorlite_foreign_keys = ON"
