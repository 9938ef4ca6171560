version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /parent, /clients, /examples]
    schedule:
      interval: weekly
    groups:
      patches:
        update-types: [patch]
    ignore:
      # These stay on the lines of the Quarkus LTS and of jgroups-raft.
      - dependency-name: io.quarkus*
        update-types: [version-update:semver-major, version-update:semver-minor]
      - dependency-name: io.netty:*
        update-types: [version-update:semver-major, version-update:semver-minor]
      - dependency-name: org.jgroups:*
        update-types: [version-update:semver-major, version-update:semver-minor]
  - package-ecosystem: npm
    directory: /dashboard
    schedule:
      interval: weekly
    groups:
      compatible:
        update-types: [minor, patch]
  - package-ecosystem: docker
    directory: /
    schedule:
      interval: weekly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
