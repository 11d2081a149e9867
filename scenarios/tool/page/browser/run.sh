#!/bin/sh
# Runs a script of package.json, and installs its packages into this folder if they are missing or out of date.
#
#   run.sh test      test the pages in a browser; NIGHTLY=1 adds all sizes, fonts and tasks, and measures more speeds
#   run.sh firefox   test the opening screen, one challenge and the printed worksheet in Firefox; needs pdftotext
#   run.sh pictures  make the pictures of the docs in a browser
#   run.sh lint      check the format of all JavaScript, lint it, and check the types of the pages
#   run.sh format    format all JavaScript
#   run.sh which     print the path of the browser; "which firefox" prints that of Firefox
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

find_firefox() {
	for browser in "${FIREFOX:-firefox-esr}" firefox; do
		command -v "$browser" && return
	done
	missing "Firefox, in PATH or as FIREFOX=FILE"
}

# Builds the command and the page in a temporary folder.
build_page() {
	build=$(mktemp -d)
	trap 'rm -rf "$build"' EXIT
	(cd ../../../.. && go build -ldflags=-w -o "$build/schism" ./cmd/schism &&
		"$build/schism" page -o "$build/page.html")
	export SCHISM="$build/schism" SCHISM_PAGE="$build/page.html"
}

# test_one FILE NAME runs one test. Node.js alone would also succeed if the test had been renamed, and so did not run.
test_one() {
	node --test --test-name-pattern="^$2\$" --test-reporter=spec --test-reporter-destination=stdout \
		--test-reporter=tap --test-reporter-destination="$build/results" "$1"
	grep -qx "ok [0-9]* - $2" "$build/results" || missing "the test \"$2\" in $1"
}

if [ "$1" = which ]; then
	"find_${2:-browser}"
	exit
fi

command -v npm >/dev/null || missing "Node.js 26 and npm"
[ -d node_modules ] && [ ! package-lock.json -nt node_modules ] || npm ci --engine-strict --no-audit --no-fund
case $1 in
test | pictures)
	CHROMIUM=$(find_browser)
	export CHROMIUM
	unset FIREFOX
	build_page
	;;
firefox)
	FIREFOX=$(find_firefox)
	export FIREFOX
	build_page
	test_one glance.test.js 'the page opens on the cut, with one button to the lesson'
	test_one glance.test.js 'controls appear when they are needed'
	test_one challenges.test.js 'Lose an uncommitted write'
	test_one class.test.js 'the printed worksheet has every task, and no answer'
	exit
	;;
esac
npm run --silent "$1"
