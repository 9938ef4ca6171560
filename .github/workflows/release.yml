# Publishes the release of a tag such as v1.2.3. Nothing is pushed until the dependencies, the JVM files and the JVM images have passed their checks.
# A native archive or image that fails is left out, and the release notes say so.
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

  names:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      version: ${{ steps.names.outputs.version }}
      image: ${{ steps.names.outputs.image }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Check the tag, and derive the names
        id: names
        run: |
          version=${GITHUB_REF_NAME#v}
          if ! grep -qF "<revision>$version</revision>" parent/pom.xml || ! grep -qxF "## $version" CHANGELOG.md; then
            echo "::error::parent/pom.xml and CHANGELOG.md must have the tag's version, $version."
            exit 1
          fi
          echo "version=$version" >>"$GITHUB_OUTPUT"
          # A registry accepts only lower case.
          echo "image=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"

  # Each job stages a whole release with its checksums, one without the native archive and one with it.
  # The latter also runs the native tests.
  stage:
    needs: names
    strategy:
      fail-fast: false
      matrix:
        include:
          - {kind: jvm, command: .ci/extended jvm-packages}
          - {kind: native, command: .ci/release packages}
    continue-on-error: ${{ matrix.kind == 'native' }}
    runs-on: ubuntu-24.04
    container:
      # As in ci.yml. The native executable links against this image's glibc.
      image: node:26-bookworm
      options: --privileged --init
    env:
      LC_ALL: C.UTF-8
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      # The same line of Mandrel as in Dockerfile.native. The next step puts Temurin before it on the PATH.
      - uses: graalvm/setup-graalvm@v1
        if: matrix.kind == 'native'
        with:
          distribution: mandrel
          java-version: 25
          set-java-home: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - name: Stage the files, and install from them
        # A timeout of the whole job would cancel it, and with it the release.
        timeout-minutes: 120
        env:
          IMAGE_REPOSITORY: ${{ needs.names.outputs.image }}
        run: |
          git config --global --add safe.directory "$PWD"
          source .ci/tools.sh
          ${{ matrix.command }}
      - name: Check that the archive has the tested executable, and that Mandrel built it
        if: matrix.kind == 'native'
        run: |
          native-image --version | grep Mandrel
          test ! -e target/muster-native.lib
          tar -xzOf target/staged/muster-*-linux-*.tar.gz --wildcards '*/bin/muster' | cmp - target/muster-native
      - uses: actions/upload-artifact@v6
        with:
          name: staged-${{ matrix.kind }}
          path: target/staged
          if-no-files-found: error
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: logs-${{ matrix.kind }}
          path: |
            target/stages
            target/cluster-logs

  # The JVM image's build runs a cluster for its startup cache, so each architecture gets its own runner instead of an emulator.
  image:
    needs: names
    strategy:
      fail-fast: false
      matrix:
        include:
          - {kind: jvm, suffix: amd64, runner: ubuntu-24.04}
          - {kind: jvm, suffix: arm64, runner: ubuntu-24.04-arm}
          - {kind: native, suffix: native, runner: ubuntu-24.04}
    continue-on-error: ${{ matrix.kind == 'native' }}
    runs-on: ${{ matrix.runner }}
    env:
      VERSION: ${{ needs.names.outputs.version }}
      IMAGE: ${{ needs.names.outputs.image }}
      SOURCE: ${{ github.server_url }}/${{ github.repository }}
      COMPOSE_FILE: examples/compose.yaml
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - name: Build the image, and check that it forms a cluster
        timeout-minutes: 90
        run: |
          export MUSTER_IMAGE=$IMAGE:$VERSION-${{ matrix.suffix }}
          labels=(--label=org.opencontainers.image.{source="$SOURCE",version="$VERSION",revision="$GITHUB_SHA"})
          docker build "${labels[@]}" -f Dockerfile.${{ matrix.kind }} -t "$MUSTER_IMAGE" .
          trap 'docker compose logs' ERR
          docker compose up --wait
          docker save --output image.tar "$MUSTER_IMAGE"
      - uses: actions/upload-artifact@v6
        with:
          name: image-${{ matrix.suffix }}
          path: image.tar
          if-no-files-found: error

  publish:
    needs: [scan, names, stage, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    env:
      VERSION: ${{ needs.names.outputs.version }}
      IMAGE: ${{ needs.names.outputs.image }}
      SOURCE: ${{ github.server_url }}/${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v6
      - name: Select the files, and write the notes
        run: |
          tree=$SOURCE/blob/$GITHUB_REF_NAME
          cat >notes.md <<NOTES
          See the [changelog]($tree/CHANGELOG.md#${VERSION//./}), and how to [install]($tree/docs/tutorial/installation.md) or [upgrade]($tree/docs/operations/upgrading.md).

          - Helm chart: \`oci://$IMAGE/charts/muster\`
          - Image for amd64 and arm64: \`$IMAGE:$VERSION\`
          NOTES
          omit() {
            echo "::warning::The release has no $1."
            echo "- This release has no $1, because its build or its tests failed." >>notes.md
          }
          if [ -d image-native ]; then
            echo "- Native image for amd64: \`$IMAGE:$VERSION-native\`" >>notes.md
          else
            omit "native image"
          fi
          if [ -d staged-native ]; then
            mv staged-native staged
          else
            mv staged-jvm staged
            omit "native archive"
          fi
      - name: Push the images and the chart
        env:
          TOKEN: ${{ github.token }}
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          helm registry login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          for folder in image-*; do
            docker load --input "$folder/image.tar"
            docker push "$IMAGE:$VERSION-${folder#image-}"
          done
          docker buildx imagetools create --tag "$IMAGE:$VERSION" "$IMAGE:$VERSION"-{amd64,arm64}
          helm push "staged/muster-chart-$VERSION.tgz" "oci://$IMAGE/charts"
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" staged/{muster-*,SHA256SUMS} --verify-tag --title "Muster $VERSION" --notes-file notes.md
