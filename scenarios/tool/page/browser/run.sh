#!/bin/sh
# Runs a script of package.json, and installs its packages into this folder if they are missing or out of date.
#
#   run.sh test      test the pages in a browser
#   run.sh pictures  make the pictures of the docs in a browser
#   run.sh lint      check the format of all JavaScript, lint it, and check the types of the pages
#   run.sh format    format all JavaScript
#   run.sh which     print the path of the browser
set -e
cd "$(dirname "$0")"

missing() {
	echo "$0: this needs $1" >&2
	exit 1
}

# The headless shell draws pages as Chromium does, but has no windows of its own to draw.
find_browser() {
	for browser in "${CHROMIUM:-chromium-headless-shell}" chromium chromium-browser google-chrome; do
		command -v "$browser" && return
	done
	missing "Chromium or Chrome, in PATH or as CHROMIUM=FILE"
}

if [ "$1" = which ]; then
	find_browser
	exit
fi

command -v npm >/dev/null || missing "Node.js 26 and npm"
[ -d node_modules ] && [ ! package-lock.json -nt node_modules ] || npm ci --engine-strict --no-audit --no-fund
if [ "$1" = test ] || [ "$1" = pictures ]; then
	CHROMIUM=$(find_browser)
	build=$(mktemp -d)
	trap 'rm -rf "$build"' EXIT
	(cd ../../../.. && go build -ldflags=-w -o "$build/schism" ./cmd/schism &&
		"$build/schism" page -o "$build/page.html")
	export CHROMIUM SCHISM="$build/schism" SCHISM_PAGE="$build/page.html"
fi
npm run --silent "$1"
