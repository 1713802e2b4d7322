# Tests every change with Ordeal, and fuzzes new seeds each night. See ci.md in Ordeal's manual.
name: @NAME@
on:
  push: {branches: [main, '@BRANCH@']} # Other branches are tested through their pull requests.
  pull_request:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
env:
  ORDEAL_VERSION: '@VERSION@'
  # The Git URL of Ordeal, optionally followed by #COMMIT. Or an archive (.tar.gz) from `make dist`:
  # its URL, or its path in this repository.
  ORDEAL_SOURCE: '@SOURCE@'
  PROJECT: '.@FOLDER@'
  PROJECT_GLOB: '.@PATTERN@' # The same folder, as a pattern.
  # A pull request also tests rolling upgrades from its base. Set this to false for a change that
  # breaks the compatibility of disks or messages on purpose.
  UPGRADES: 'true'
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
        with: {fetch-depth: 2} # A pull request is merged into its base, which is the first parent.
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
      - name: Build the base
        id: base
        env: {EVENT: "${{ github.event_name }}"}
        run: |
          base='' upgrades='' commit='' note=''
          build() {
            git worktree add -q --detach "$RUNNER_TEMP/base" HEAD^ &&
              ln -sfn "$RUNNER_TEMP/base/$PROJECT" "$PROJECT/.base" &&
              program=$(make -sC "$PROJECT/.base" program) || return
            case $program in *.so) option=--plugin ;; *) option=--exec ;; esac
            (cd "$PROJECT/.base" && ordeal list protocols "$option" "$program" > /dev/null)
          }
          if [ "$EVENT" = pull_request ] && grep -q '^program:' "$PROJECT/Makefile"; then
            if ! build; then
              note='The base is missing or does not build, so only the new version was tested.'
              echo "::warning::$note"
            elif [ "$UPGRADES" = false ]; then
              base=.base note='UPGRADES is false in the workflow, so no upgrade was tested.'
            else
              base=.base upgrades=.base commit=$(git rev-parse HEAD^)
              note="The base is commit ${commit:0:7}. For a deliberate break, set UPGRADES to false."
            fi
          fi
          printf '%s\n' "folder=$base" "upgrades=$upgrades" "commit=$commit" "note=$note" >> "$GITHUB_OUTPUT"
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
      - name: Write the summary # An indented block is literal text in Markdown.
        if: ${{ !cancelled() && steps.base.outcome == 'success' }}
        env:
          OUTCOMES: ${{ steps.scenarios.outcome }} ${{ steps.changes.outcome }} ${{ steps.search.outcome }}
          NOTE: ${{ steps.base.outputs.note }}
          BASE: ${{ steps.base.outputs.commit }}
        run: |
          cd "$RUNNER_TEMP"
          literal() { tr -d '\r' | tail -c 300000 | sed 's/^/    /' && printf '\n\n'; }
          progress='^(fuzz|sweep|minimizing|testing the base alone|replaying .*|found in run [0-9]+)(: |$)'
          verdict='^(PASS|FAIL|INCONCLUSIVE): |the two versions cannot run together'
          {
            case $OUTCOMES in *failure*) echo '## Ordeal: failed' ;; *) echo '## Ordeal: passed' ;; esac
            printf '\n%s\n\n' "$NOTE"
            { grep -saE "$verdict" Scenarios.log Comparison.log Search.log || true; } |
              sed 's/\.log:/: /' | literal
            if [ -n "$BASE" ] && grep -qs '^  reproduce ' Search.log; then
              printf '%s\n\n' "To reproduce a finding, unpack the job's artifact in the project, and run there:"
              printf '%s\n' "git worktree add --detach /tmp/base $BASE" \
                "ln -s \"/tmp/base/\$(git rev-parse --show-prefix)\" .base" \
                'make program && make -C .base program' | literal
            fi
            for part in Search Comparison Scenarios; do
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
