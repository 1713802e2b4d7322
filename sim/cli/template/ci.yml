# Tests every change with Ordeal. See ci.md in Ordeal's manual.
name: @NAME@
on:
  push: {branches: [main, '@BRANCH@']} # Other branches are tested through their pull requests.
  pull_request:
  merge_group:
  workflow_call: # The nightly workflow runs this one with new seeds.
  workflow_dispatch:
env:
  ORDEAL_VERSION: '@VERSION@'
  # The Git URL of Ordeal, optionally followed by #COMMIT. Or an archive (.tar.gz) from `make dist`:
  # its URL, or its path in this repository.
  ORDEAL_SOURCE: '@SOURCE@'
  PROJECT: '.@FOLDER@'
  PROJECT_GLOB: '.@PATTERN@' # The same folder, as a pattern.
  # The job tests rolling upgrades from the latest release, and from a pull request's base. Set this
  # to false after a change that breaks the compatibility of disks or messages on purpose.
  UPGRADES: 'true'
  RELEASES: 'v[0-9]*' # The pattern of the tags of releases.
  ROLLBACKS: 'false' # With true, a failed return to the earlier version fails the job.
permissions:
  contents: read
# Runs of one branch take turns, so that each one restores the findings of the previous one.
concurrency:
  group: @NAME@:${{ github.ref }}
  # actionlint 1.7.12 wrongly rejects this key.
  queue: max # Otherwise a new run cancels the one that is waiting.
defaults: {run: {shell: bash}}
jobs:
  @NAME@:
    runs-on: ubuntu-26.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0, submodules: recursive} # The history has the base and the tags.
      - name: Identify Ordeal
        id: identify
        run: |
          : "${ORDEAL_SOURCE:?set it in this workflow to an archive or the Git URL of Ordeal}"
          digest=$({
            echo "$ORDEAL_SOURCE" && uname -m && getconf GNU_LIBC_VERSION
            if [ -f "$ORDEAL_SOURCE" ]; then cat "$ORDEAL_SOURCE"; fi
          } | sha256sum)
          echo "key=ordeal-$ORDEAL_VERSION-${digest%% *}" >> "$GITHUB_OUTPUT"
          go=$(if [ -f "$PROJECT/go.mod" ] || [ -f "$PROJECT/sdk/go.mod" ]; then go env GOVERSION; fi)
          echo "go=$go" >> "$GITHUB_OUTPUT"
          # A cache is never replaced, so an updated SDK needs a new key.
          sdk=$(cd "$PROJECT" && find . -type f \( -path './sdk/*' -o -path './blocking/*' \) \
            -exec sha256sum {} + | LC_ALL=C sort | sha256sum)
          echo "sdk=${sdk%% *}" >> "$GITHUB_OUTPUT"
      - uses: actions/cache@v5 # The first build of a shared object compiles the standard library.
        if: steps.identify.outputs.go != ''
        with:
          path: ~/.cache/go-build
          key: "@NAME@:${{ steps.identify.outputs.go }}:${{ steps.identify.outputs.sdk }}"
      - uses: actions/cache/restore@v5
        id: cached
        with: {path: "${{ runner.temp }}/ordeal.tar.gz", key: "${{ steps.identify.outputs.key }}"}
      - name: Fetch or build Ordeal
        if: steps.cached.outputs.cache-hit != 'true'
        run: |
          archive=$RUNNER_TEMP/ordeal.tar.gz
          case ${ORDEAL_SOURCE%%\?*} in
          *://*.tar.gz) curl -fsSL --retry 3 -o "$archive" "$ORDEAL_SOURCE" ;;
          *.tar.gz) cp -- "$ORDEAL_SOURCE" "$archive" ;;
          *)
            IFS='#' read -r url commit <<< "$ORDEAL_SOURCE"
            git clone -- "$url" "$RUNNER_TEMP/source"
            cd "$RUNNER_TEMP/source"
            # The default is the last commit that has this version.
            version="\"$ORDEAL_VERSION\""
            if [ -z "$commit" ] && ! grep -qF "$version" sim/base/version.h; then
              next=$(git log -1 -s --first-parent --format=%H -S "$version" sim/base/version.h)
              commit=${next:?no commit has version $ORDEAL_VERSION}^
            fi
            git checkout -q "${commit:-HEAD}" --
            make dist
            mv build/ordeal-*.tar.gz "$archive" ;;
          esac
      - name: Install Ordeal
        run: |
          cd "$RUNNER_TEMP"
          mkdir ordeal
          tar -xzf ordeal.tar.gz -C ordeal --strip-components=1
          version=$(ordeal/bin/ordeal --version)
          echo "pinned: $ORDEAL_VERSION; installed: $version"
          test "${version%%,*}" = "ordeal $ORDEAL_VERSION"
          echo "$PWD/ordeal/bin" >> "$GITHUB_PATH"
      - uses: actions/cache/save@v5
        if: steps.cached.outputs.cache-hit != 'true'
        with: {path: "${{ runner.temp }}/ordeal.tar.gz", key: "${{ steps.identify.outputs.key }}"}
      - uses: actions/cache/restore@v5
        id: findings
        with:
          path: ${{ env.PROJECT_GLOB }}/found
          key: found:@NAME@:${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: "found:@NAME@:"
      - name: Create found/ # Even an empty folder must replace the findings of the previous run.
        run: mkdir -p "$PROJECT/found"
      - name: Build the base and the latest release
        id: base
        env:
          EVENT: ${{ github.event_name }}
          QUEUED_ON: ${{ github.event.merge_group.base_sha }}
        run: |
          base='' upgrades='' commit='' release='' release_commit='' note=''
          # Builds commit $2, and links its project as the folder .$1.
          build() {
            git worktree add -q --detach "$RUNNER_TEMP/$1" "$2" &&
              git -C "$RUNNER_TEMP/$1" submodule update -q --init --recursive &&
              ln -sfn "$RUNNER_TEMP/$1/$PROJECT" "$PROJECT/.$1" &&
              program=$(make -sC "$PROJECT/.$1" program) || return
            case $program in *.so) option=--plugin ;; *) option=--exec ;; esac
            (cd "$PROJECT/.$1" && ordeal list protocols "$option" "$program" > /dev/null)
          }
          warn() { echo "::warning::$1" && note="$note $1"; }
          grep -q '^program:' "$PROJECT/Makefile" || EVENT='' UPGRADES=''
          if [ "$EVENT" = pull_request ] || [ "$EVENT" = merge_group ]; then
            # A pull request is merged into its base, which is the first parent.
            if ! build base "${QUEUED_ON:-HEAD^}"; then
              warn 'The base is missing or does not build, so it was not tested.'
            elif [ "$UPGRADES" = false ]; then
              base=.base
            else
              base=.base upgrades=.base commit=$(git rev-parse "${QUEUED_ON:-HEAD^}")
              note="For a deliberate break, set UPGRADES to false. The base is commit ${commit:0:7}."
            fi
          fi
          if [ "$UPGRADES" = false ]; then
            note="$note UPGRADES is false in the workflow, so no upgrade was tested."
          elif [ -n "$UPGRADES" ] &&
            tag=$(git describe --tags --abbrev=0 --match "$RELEASES" HEAD^ 2> /dev/null); then
            tagged=$(git rev-parse "refs/tags/$tag^{commit}")
            if [ "$tagged" = "$commit" ]; then
              note="$note It is the latest release."
            elif build release "$tagged"; then
              release=.release release_commit=$tagged note="$note The latest release is commit ${tagged:0:7}."
            else
              warn 'The latest release is missing its project or does not build, so it was not tested.'
            fi
          fi
          printf '%s\n' "folder=$base" "upgrades=$upgrades" "commit=$commit" "release=$release" \
            "release-commit=$release_commit" "note=${note# }" >> "$GITHUB_OUTPUT"
      - name: Run the scenario and the regression tests in tests/
        id: scenarios
        env:
          FROM: ${{ steps.base.outputs.upgrades }}
          ORDEAL_MASK_OUTPUT: '1' # Keeps the values of a scenario's `env` out of the summary.
        run: |
          make -sC "$PROJECT" run BASE="$FROM" RUN_FLAGS='--no-plots --junit run.xml' 2>&1 |
            tee "$RUNNER_TEMP/Scenarios.log"
      - name: Compare with the base # Only a failure of the new version fails this step.
        id: changes
        if: ${{ !cancelled() && steps.base.outcome == 'success' && steps.base.outputs.folder != '' }}
        env: {ORDEAL_MASK_OUTPUT: '1'}
        run: |
          make -sC "$PROJECT" changes BASE=.base CHANGES_FLAGS=--no-plots 2>&1 |
            tee "$RUNNER_TEMP/Comparison.log" || ! grep -q '^FAIL' "$RUNNER_TEMP/Comparison.log"
      - name: Replay the saved findings, and fuzz
        id: search
        if: ${{ !cancelled() && steps.base.outcome == 'success' }}
        env: # A night gets new seeds. Keep FUZZ_TIME well below timeout-minutes.
          SEED: ${{ github.event_name == 'schedule' && github.run_number || 1 }}000000
          FROM: ${{ steps.base.outputs.upgrades }}
          ORDEAL_MASK_OUTPUT: '1'
          # Half of the runs have upgrades if there is a base, so that search gets more time.
          FUZZ_TIME: ${{ github.event_name == 'schedule' && '30m' || steps.base.outputs.upgrades != '' && '5m' || '2m' }}
        run: |
          make -sC "$PROJECT" fuzz BASE="$FROM" FUZZ_RUNS=1000000 \
            FUZZ_FLAGS="--seed $SEED --prune-saved --junit fuzz.xml" 2>&1 | tee "$RUNNER_TEMP/Search.log"
      - name: Upgrade from the latest release
        id: release
        if: ${{ !cancelled() && steps.base.outcome == 'success' && steps.base.outputs.release != '' }}
        env:
          SEED: ${{ github.event_name == 'schedule' && github.run_number || 1 }}000000
          ORDEAL_MASK_OUTPUT: '1'
        run: |
          make -sC "$PROJECT" fuzz BASE=.release FUZZ_TIME=2m FUZZ_RUNS=1000000 \
            FUZZ_FLAGS="--seed $SEED --prune-saved --found found/release --junit release.xml" 2>&1 |
            tee "$RUNNER_TEMP/Release.log"
      - name: Roll back # Any other failure would fail this search too, so it waits for their fixes.
        id: rollback
        if: steps.base.outputs.release != '' || steps.base.outputs.upgrades != ''
        env:
          SEED: ${{ github.event_name == 'schedule' && github.run_number || 1 }}000000
          TO: ${{ steps.base.outputs.release || steps.base.outputs.upgrades }}
          ORDEAL_MASK_OUTPUT: '1'
        run: |
          make -sC "$PROJECT" fuzz BASE="$TO" FUZZ_TIME=2m FUZZ_RUNS=1000000 \
            FUZZ_FLAGS="--seed $SEED --prune-saved --found found/rollback --set run.downgrades=true" 2>&1 |
            tee "$RUNNER_TEMP/Rollback.log" || [ "$ROLLBACKS" = false ]
      - name: List the changed lines that no run executes # This step never fails the job.
        if: steps.base.outputs.folder != ''
        env: {ORDEAL_MASK_OUTPUT: '1'}
        run: |
          exec > "$RUNNER_TEMP/Coverage.log"
          make -sC "$PROJECT" coverage FUZZ_TIME=1m FUZZ_RUNS=1000000 \
            FUZZ_FLAGS='--found out/coverage --shrink-budget 1' > "$RUNNER_TEMP/errors" 2>&1 || true
          if [ ! -s "$PROJECT/coverage.info" ]; then
            echo 'Changed lines: coverage was not measured.' && tail -n 3 "$RUNNER_TEMP/errors" && exit
          fi
          (cd "$PROJECT" && while IFS= read -r line; do
            case $line in SF:*) line=SF:$(realpath -m --relative-to="$OLDPWD" -- "${line#SF:}") ;; esac
            printf '%s\n' "$line"
          done < coverage.info) > "$RUNNER_TEMP/lcov"
          git -c core.quotePath=false diff -U0 --no-prefix "$(git -C "$RUNNER_TEMP/base" rev-parse HEAD)" HEAD | awk '
            function kind(name) { sub(/.*\./, "", name); return name == "h" ? "c" : name }
            NR == FNR && sub(/^SF:/, "") { file = $0; measured[file]; kinds[kind(file)]; next }
            NR == FNR { if (split($0, part, /[:,]/) > 2 && part[1] == "DA") count[file, part[2]] += part[3]; next }
            /^diff / { line = 0 }
            /^@@ / { line = substr($3, 2) + 0 }
            !line && sub(/^\+\+\+ /, "") {
              sub(/\t$/, ""); file = $0
              if (kind(file) in kinds && !(file in measured)) { files++; print file ": not measured" }
            }
            line && sub(/^\+/, "") {
              if ((file, line) in count && !count[file, line]) { missed++; print file ":" line ": " $0 }
              line++
            }
            END { print "Changed lines: " missed + 0 " not executed in a search without upgrades; changed files not measured: " files + 0 }
          ' "$RUNNER_TEMP/lcov" -
      - name: Write the summary # An indented block is literal text in Markdown.
        if: ${{ !cancelled() && steps.base.outcome == 'success' }}
        env:
          OUTCOMES: >-
            ${{ steps.scenarios.outcome }} ${{ steps.changes.outcome }} ${{ steps.search.outcome }}
            ${{ steps.release.outcome }} ${{ steps.rollback.outcome }}
          NOTE: ${{ steps.base.outputs.note }}
          BASE: ${{ steps.base.outputs.commit }}
          RELEASE: ${{ steps.base.outputs.release-commit }}
        run: |
          tested=$(git rev-parse HEAD)
          cd "$RUNNER_TEMP"
          literal() { tr -d '\r' | tail -c 180000 | sed 's/^/    /' && printf '\n\n'; }
          # Prints the commands that build commit $2 as the folder .$1.
          rebuild() {
            [ -z "$2" ] || printf '%s\n' "git worktree add --detach /tmp/$1 $2" \
              "git -C /tmp/$1 submodule update --init --recursive" \
              "ln -s \"/tmp/$1/\$(git rev-parse --show-prefix)\" .$1 && make -C .$1 program"
          }
          progress='^(fuzz|sweep|minimizing|testing the base alone|replaying .*|found in run [0-9]+)(: |$)'
          progress="$progress|, about [0-9]+ s left|: seed [0-9]+ is at "
          verdict='^(PASS|FAIL|INCONCLUSIVE|Changed lines): |the two versions cannot run together'
          case $OUTCOMES in *failure*) headline=failed ;; *) headline=passed ;; esac
          if grep -qsa '^FAIL: ' Rollback.log; then headline="$headline; a rollback failed"; fi
          if grep -qsa '^INCONCLUSIVE: ' Rollback.log; then headline="$headline; a rollback was inconclusive"; fi
          case $(grep -sa -A9 -E "$verdict" Comparison.log | tr -s '\n ' ' ') in
          *'times as high'*) headline="$headline; a latency or a cost has at least doubled" ;;
          esac
          {
            printf '## Ordeal: %s\n\n%s\n\n' "$headline" "$NOTE"
            { grep -saE "$verdict" {Scenarios,Comparison,Search,Release,Rollback,Coverage}.log || true; } |
              sed 's/\.log:/: /' | literal
            if grep -qsa '^  reproduce ' {Search,Release,Rollback}.log; then
              printf '%s\n\n' "To reproduce a finding, unpack the job's artifact in the project, and run there:"
              {
                printf '%s\n' "git fetch origin $tested && git checkout --detach $tested" \
                  'git submodule update --init --recursive'
                [ -z "$BASE$RELEASE" ] || echo 'make program'
                rebuild base "$BASE" && rebuild release "$RELEASE"
              } | literal
            fi
            for part in Search Release Rollback Comparison Coverage Scenarios; do
              [ -f $part.log ] || continue
              printf '### %s\n\n' $part
              { grep -avE "$progress" $part.log || true; } | literal
            done
          } >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/cache/save@v5
        if: always() && steps.findings.outcome == 'success'
        with:
          path: ${{ env.PROJECT_GLOB }}/found
          key: found:@NAME@:${{ github.run_id }}-${{ github.run_attempt }}
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          path: |
            ${{ env.PROJECT_GLOB }}/*.xml
            ${{ env.PROJECT_GLOB }}/out/
            ${{ env.PROJECT_GLOB }}/found/
