# Publishes the release of a tag such as v1.2.3. Nothing is pushed until the dependencies, the files and both images have passed their checks.
name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

concurrency: ${{ github.workflow }}-${{ github.ref }}

defaults:
  run:
    shell: bash

jobs:
  scan:
    uses: ./.github/workflows/supply-chain.yml

  stage:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      # As in ci.yml. The native executable links against this image's glibc.
      image: node:24-bookworm
      options: --privileged --init
    env:
      LC_ALL: C.UTF-8
    outputs:
      version: ${{ steps.names.outputs.version }}
      image: ${{ steps.names.outputs.image }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - name: Check the tag, and derive the names
        id: names
        run: |
          version=${GITHUB_REF_NAME#v}
          if ! grep -qxF "  <version>$version</version>" pom.xml || ! grep -qxF "## $version" CHANGELOG.md; then
            echo "::error::pom.xml and CHANGELOG.md must have the tag's version, $version."
            exit 1
          fi
          echo "version=$version" >>"$GITHUB_OUTPUT"
          # A registry accepts only lower case.
          echo "image=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          # The last one is the default. The other builds the native executable.
          java-version: |
            25
            17
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Stage the files, and install from them
        env:
          IMAGE_REPOSITORY: ${{ steps.names.outputs.image }}
        run: |
          git config --global --add safe.directory "$PWD"
          JAVA25_HOME=$JAVA_HOME_25_X64 .ci/release packages
      - uses: actions/upload-artifact@v6
        with:
          name: staged
          path: target/staged
          if-no-files-found: error
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs
          path: |
            target/stages
            target/cluster-logs

  publish:
    needs: [scan, stage]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
      packages: write
    env:
      VERSION: ${{ needs.stage.outputs.version }}
      IMAGE: ${{ needs.stage.outputs.image }}
      SOURCE: ${{ github.server_url }}/${{ github.repository }}
      COMPOSE_FILE: examples/compose.yaml
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v6
        with:
          name: staged
          path: target/staged
      - name: Build the images
        run: |
          labels=(--label=org.opencontainers.image.{source="$SOURCE",version="$VERSION",revision="$GITHUB_SHA"})
          docker build "${labels[@]}" -f Dockerfile.jvm -t "$IMAGE:$VERSION" .
          docker build "${labels[@]}" -f Dockerfile.native -t "$IMAGE:$VERSION-native" .
      - name: Check that each forms a cluster
        run: |
          trap 'docker compose logs' ERR
          for tag in "$VERSION" "$VERSION-native"; do
            MUSTER_IMAGE=$IMAGE:$tag docker compose up --wait
            docker compose down --volumes
          done
      - name: Push the images and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push "$IMAGE:$VERSION"
          docker push "$IMAGE:$VERSION-native"
          helm push "target/staged/muster-chart-$VERSION.tgz" "oci://$IMAGE/charts"
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tree=$SOURCE/blob/$GITHUB_REF_NAME
          gh release create "$GITHUB_REF_NAME" target/staged/{muster-*,SHA256SUMS} --verify-tag --title "Muster $VERSION" --notes-file - <<NOTES
          See the [changelog]($tree/CHANGELOG.md#${VERSION//./}), and how to [install]($tree/docs/tutorial/installation.md) or [upgrade]($tree/docs/operations/upgrading.md).

          - Images: \`$IMAGE:$VERSION\` and \`$IMAGE:$VERSION-native\`
          - Helm chart: \`oci://$IMAGE/charts/muster\`
          NOTES
