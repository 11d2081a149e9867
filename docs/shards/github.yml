# A nightly hunt in four shards, for .github/workflows. All jobs use the same executable.
name: hunt
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
permissions: {contents: read}
jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with: {go-version-file: go.mod}
      - run: go build -o schism ./cmd/schism
      - uses: actions/upload-artifact@v7
        with: {name: executable, path: schism}
  hunt:
    needs: build
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix: {shard: [1, 2, 3, 4]} # strategy.job-index would count from 0
    steps:
      - uses: actions/download-artifact@v8
        with: {name: executable}
      # Artifacts do not keep file modes. Each run of the workflow has 10,000 seeds of its own.
      - run: |
          chmod +x schism
          ./schism hunt all --seeds ${{ github.run_number }}0000-${{ github.run_number }}9999 --keep-going \
            --shard ${{ matrix.shard }}/${{ strategy.job-total }} --json > shard-${{ matrix.shard }}.json
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with: {name: "shard-${{ matrix.shard }}", path: "shard-*.json", overwrite: true}
  merge:
    needs: hunt
    if: ${{ !cancelled() }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v8
        with: {merge-multiple: true}
      - run: |
          chmod +x schism
          ./schism merge shard-*.json
