version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      # The Prometheus client follows the version that Micrometer is built with.
      metrics:
        patterns: ["io.micrometer:*", "io.prometheus:*"]
      patches:
        update-types: [patch]
    ignore:
      # Generated code must run on the version that Spring Boot selects.
      - dependency-name: com.google.protobuf:*
      # The workarounds in docs/internals/microraft.md depend on the internals of this release.
      - dependency-name: io.microraft:*
  - package-ecosystem: docker
    directory: /deploy
    schedule:
      interval: monthly
    ignore:
      # The image stays on a JDK that ci.yml tests.
      - dependency-name: eclipse-temurin
        update-types: [version-update:semver-major]
  - package-ecosystem: docker-compose
    directory: /deploy
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
