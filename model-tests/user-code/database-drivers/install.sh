#!/usr/bin/env bash
# Installs what these tests need below node_modules/: the clients, other versions of Node, and the servers that Debian lacks.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"

npm ci --ignore-scripts --loglevel error
CHECKPOINT_DISABLE=1 npx --no-install prisma generate

# The package `node` of npm installs these, which hold its program.
platform=$(node -p 'process.platform + "-" + process.arch')
versions=()
for major in 20 22 24 26; do versions+=("node$major@npm:node-$platform@$major"); done
npm install --prefix node_modules/.nodes --no-save --no-bin-links --ignore-scripts --loglevel error "${versions[@]}"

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
