name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true

defaults:
  run:
    # PowerShell would remove the `--` from `npm test -- ...`.
    shell: bash

jobs:
  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-latest, windows-latest]
        node: ['20.12', 'lts/*']
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci --no-audit --no-fund
      - run: npm test

  short:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    # Ubuntu has no firefox-esr package. This image comes with Chromium, Firefox and geckodriver,
    # and its package of WebKit's driver has the name that .ci/install-browsers uses.
    runs-on: ubuntu-24.04
    # At least twice what .ci/run needs on two cores.
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: '20.12'
          cache: npm
      - run: .ci/run

  release:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-latest, windows-latest]
        node: ['20.12', 'lts/*']
    runs-on: ${{ matrix.os }}
    # At least twice what .ci/run --release needs on two cores. The other platforms run only a part of it.
    timeout-minutes: 150
    env:
      # New seeds find old bugs. Running a failed job again keeps its seed.
      TEST_SEED: ${{ github.run_number }}
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - name: Print the seed
        run: echo "TEST_SEED=$TEST_SEED"
      - name: Run all tests and checks
        if: runner.os == 'Linux'
        run: .ci/run --release
      # The property tests, the browser tests and the checks do not depend on the platform.
      - name: Run the tests that use files, processes and terminals
        if: runner.os != 'Linux'
        env:
          RELEASE_COUNTS: '1'
        run: |
          npm ci --no-audit --no-fund
          npm test -- --project process --project terminal

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: lts/*
      # The packages that the program bundles are devDependencies, so none may be omitted.
      - run: npm audit --package-lock-only --include=dev --include=optional --include=peer
