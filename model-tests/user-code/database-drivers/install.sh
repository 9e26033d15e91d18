#!/usr/bin/env bash
# Installs what these tests need below node_modules/: the clients, and the servers that Debian lacks.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

npm ci --ignore-scripts --loglevel error
CHECKPOINT_DISABLE=1 npx --no-install prisma generate

# fromConda FOLDER PACKAGE
fromConda() {
  if command -v micromamba >/dev/null; then
    micromamba create --yes --quiet --prefix "$PWD/node_modules/$1" --channel conda-forge "$2" ||
      echo "Could not install $2: going on without it."
  else
    echo "No micromamba, which installs $2 from conda-forge: going on without it."
  fi
}

command -v mongod >/dev/null || fromConda .mongodb mongodb
fromConda .mysql mysql-server
# Fields of a hash have lifetimes since Redis 7.4.
fromConda .redis 'redis-server>=7.4'
