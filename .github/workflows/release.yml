name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  # A maintainer reviews the draft and publishes it.
  draft:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - run: .ci/release "${GITHUB_REF_NAME#v}" target/release
      - run: >-
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Quoin ${GITHUB_REF_NAME#v}"
          --notes-file target/release/notes.md target/release/*.tar.gz target/release/SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/upload-artifact@v6
        with:
          name: maven-repository
          path: target/release/repository
