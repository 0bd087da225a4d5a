# The stages of .ci/stages.sh that need no root. actionlint checks this file, but it has not run on GitHub.
name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  stage:
    strategy:
      fail-fast: false
      matrix:
        stage: [quick, lint, models, simulators, server-simulators, planted-bugs, integration, scripts, bench, rdma]
    runs-on: ubuntu-24.04
    container:
      image: debian:12
      # Tests wait for daemons to exit, so process 1 must reap them.
      options: --init
    timeout-minutes: 90
    env:
      LANG: C.UTF-8
      # Chromium's sandbox needs user namespaces, which Docker denies. It opens only the status page of a test's server.
      CHROMIUM_NO_SANDBOX: 'true'
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          # The static checks and the upgrade tests read the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: git config --system safe.directory "$PWD" && .ci/stage --install ${{ matrix.stage }}
      - run: useradd --create-home tester && chown -R tester . && runuser -u tester -- .ci/stage ${{ matrix.stage }}
