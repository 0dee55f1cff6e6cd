name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml

  # Publishes nothing. A maintainer publishes the validated upload on Maven Central, and then the draft.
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
          java-version: 25
          server-id: central
          # The user name, the password and the passphrase are given as names of variables.
          server-username: CENTRAL_USERNAME
          server-password: CENTRAL_PASSWORD
          gpg-private-key: ${{ secrets.GPG_PRIVATE_KEY }}
          gpg-passphrase: MAVEN_GPG_PASSPHRASE
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: .ci/release "${GITHUB_REF_NAME#v}" target/release
        env:
          MAVEN_GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
      # The plugin uploads when it reaches the last module, so the modules must be built in order.
      - name: Upload to Maven Central for validation
        run: mvn -B -T1 -b singlethreaded -Prelease -DskipTests verify central-publishing:publish
        env:
          MAVEN_GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
      - run: >-
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "Quoin ${GITHUB_REF_NAME#v}"
          --notes-file target/release/notes.md target/release/*.tar.gz* target/release/SHA256SUMS*
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/upload-artifact@v6
        with:
          name: maven-repository
          path: target/release/repository
