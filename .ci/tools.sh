#!/usr/bin/env bash
# The programs that some tests need: SPIN and lbt to compare counts and automata, Chromium and Firefox for the lab, and real servers.
# A test is skipped if its program is missing.
#
#   .ci/tools.sh install    installs them from Debian's or Ubuntu's packages, as far as it can
#   .ci/tools.sh check      has exit code 0 if all are installed
set -euo pipefail

areToolsInstalled() {
  local tool
  for tool in spin gcc lbt jq openssl script setpriv java chromium-headless-shell firefox-esr redis-server etcd nats-server; do
    command -v "$tool" || return 1
  done
  ls /usr/share/java/zookeeper.jar /usr/lib/postgresql/*/bin/initdb /usr/sbin/mariadbd
} >/dev/null 2>&1

installTools() {
  if areToolsInstalled; then return; fi
  command -v apt-get >/dev/null ||
    { echo 'No apt-get: going on without SPIN, lbt, browsers and servers.'; return; }
  local root=()
  if ((EUID != 0)); then root=(sudo --non-interactive); fi
  local install=("${root[@]}" apt-get install --yes --no-install-recommends)
  "${root[@]}" apt-get update --quiet || true
  "${install[@]}" jq openssl util-linux || echo 'Could not install jq and OpenSSL: going on without them.'
  "${install[@]}" spin gcc libc6-dev lbt || echo 'Could not install SPIN and lbt: going on without them.'
  # A page costs half the time in Chromium without windows, which not every Debian has by itself.
  "${install[@]}" chromium-headless-shell || command -v chromium || "${install[@]}" chromium ||
    echo 'Could not install Chromium: going on without it.'
  "${install[@]}" firefox-esr || echo 'Could not install Firefox: going on without it.'
  installServers
}

# Debian starts a server when it installs it, unless a policy forbids it. The tests start their own.
installServers() {
  local policy=/usr/sbin/policy-rc.d isOurs=0 server
  if [[ ! -e $policy ]]; then
    "${root[@]}" install --mode=755 /dev/stdin "$policy" <<<$'#!/bin/sh\nexit 101' ||
      { echo 'Could not keep servers from starting: going on without them.'; return; }
    isOurs=1
  fi
  for server in redis-server etcd-server nats-server zookeeper postgresql mariadb-server; do
    "${install[@]}" "$server" || echo "Could not install $server: going on without it."
  done
  if ((isOurs)); then "${root[@]}" rm -f "$policy"; fi
}

case "$*" in
  install) installTools ;;
  check) areToolsInstalled ;;
  *) echo 'Usage: .ci/tools.sh install|check' >&2; exit 2 ;;
esac
