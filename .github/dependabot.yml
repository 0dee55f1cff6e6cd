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
      # Newer releases need JDK 21.
      - dependency-name: com.google.errorprone:error_prone_core
      # The starter is compiled against the oldest release line that it supports.
      - dependency-name: org.springframework*
        update-types: [version-update:semver-major]
      # It follows the version that gRPC is built with.
      - dependency-name: com.google.protobuf:*
        update-types: [version-update:semver-major]
      # Version 3 is the last that runs on Maven 3.8.
      - dependency-name: io.github.ascopes:protobuf-maven-plugin
        update-types: [version-update:semver-major]
      # Newer releases do not run on Maven 3.8.
      - dependency-name: org.codehaus.mojo:license-maven-plugin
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
