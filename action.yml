name: etcdctl-stack
description: Plan the etcd clusters in stacks/ on a pull request, apply what was approved, or check for drift

inputs:
  command:
    description: "`plan`, `plan-offline` (for forks), `apply`, `drift`, or `install` to run commands of your own"
    default: install
  kubeconfig:
    description: The text of a kubeconfig, for `plan`, `apply` and `drift`
  token:
    description: >-
      The token that writes and reads plan comments. Give `plan` and `apply` the token of the same GitHub App, so that
      other workflows cannot forge a comment
    default: ${{ github.token }}
  recursive:
    description: "`true` to include the subfolders of stacks/"
  combine:
    description: "`true` to post one comment for all stacks, for `plan`"
  changed-since:
    description: For `plan`, only plan the stacks that differ from this commit. Needs a checkout with `fetch-depth` 0
  soak:
    description: For `apply`, how long each wave must stay healthy before the next one starts, such as `10m`
  strict-snapshot:
    description: "`true` for `apply` to stop before it deletes or replaces data, if its snapshot cannot get into the stack's bucket. This does not hold back the recovery of a cluster that is down"
  sha256:
    description: The checksum that the release archive must have. By default, the one that the release lists
  release:
    description: The URL of the release's files, such as that of a mirror. By default, the release of this action

runs:
  using: composite
  steps:
    # For this event, the checkout is the default branch. Nothing but TOML files comes from the pull request.
    - name: Take the stack files
      if: github.event_name == 'pull_request_target' && inputs.command == 'plan'
      shell: bash
      env:
        HEAD: ${{ github.event.pull_request.head.sha }}
      run: |
        if [ "$(git rev-parse --is-shallow-repository)" != false ] || ! git cat-file -e "$HEAD^{commit}" 2> /dev/null; then
          echo "::error::the pull request's commit is not in the checkout: set fetch-depth to 0. A fork needs plan-offline"
          exit 1
        fi
        # Git prints file names from the pull request, which must not be read as commands to the runner.
        exec 2>&1
        token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
        echo "::stop-commands::$token"
        # GitHub's own merge commit can be out of date. With conflicts, the output goes on to list them.
        code=0
        tree=$(git merge-tree --write-tree --name-only HEAD "$HEAD") || code=$?
        if [ "$code" -ne 0 ]; then
          tail -n +2 <<< "$tree"
          echo "::$token::"
          [ "$code" -ne 1 ] || echo '::error::the pull request conflicts with its base branch: resolve the conflicts above, and push again'
          exit 1
        fi
        git diff-tree -r --binary HEAD "$tree" -- ':(glob)stacks/**/*.toml' ':(glob)**/_*.toml' |
          git apply --index --allow-empty --whitespace=nowarn
        echo "::$token::"
    - name: Check the inputs
      shell: bash
      id: check
      env:
        COMMAND: ${{ inputs.command }}
        HAS_KUBECONFIG: ${{ inputs.kubeconfig != '' }}
      run: |
        case $COMMAND in
          install | plan-offline) ;;
          plan | apply | drift)
            # A link could lead to the credentials, which would then be printed or uploaded.
            links=$(find stacks state plans -type l -print -delete 2> /dev/null || true)
            [ -z "$links" ] || { echo 'stacks/, state/ and plans/ must not contain symbolic links' && exit 1; }
            [ "$HAS_KUBECONFIG" = true ] || { echo '::error::kubeconfig is empty; check that its secret is set' && exit 1; } ;;
          *) echo '::error::command must be plan, plan-offline, apply, drift or install' && exit 1 ;;
        esac
        if [ "$COMMAND" != install ] && [ -z "$(find stacks/ -name '*.toml' -print -quit 2> /dev/null)" ]; then
          echo '::warning::stacks/ has no stack file, so there is nothing to do. The cluster of a deleted file keeps running'
          echo 'empty=true' >> "$GITHUB_OUTPUT"
        fi
    - name: Install
      shell: bash
      env:
        REPOSITORY: ${{ github.action_repository }}
        RELEASE: ${{ inputs.release }}
        SHA256: ${{ inputs.sha256 }}
      run: |
        version=$(sed -n 's/^version = "\(.*\)"/\1/p' "$GITHUB_ACTION_PATH/Cargo.toml")
        export RELEASE="${RELEASE:-https://github.com/$REPOSITORY/releases/download/v$version}"
        export PREFIX="$RUNNER_TEMP/etcdctl-stack"
        PATH="$PREFIX/bin:$PATH" sh "$GITHUB_ACTION_PATH/tools/release/install.sh"
        echo "$PREFIX/bin" >> "$GITHUB_PATH"

    - name: Plan
      if: (!steps.check.outputs.empty) && inputs.command == 'plan'
      shell: bash
      id: plan
      env:
        RECURSIVE: ${{ inputs.recursive == 'true' || '' }}
        SINCE: ${{ inputs.changed-since }}
        CREDENTIALS: ${{ inputs.kubeconfig }}
      run: |
        umask 077
        trap 'rm -f "$RUNNER_TEMP/kubeconfig"' EXIT
        printf '%s' "$CREDENTIALS" > "$RUNNER_TEMP/kubeconfig"
        export KUBECONFIG="$RUNNER_TEMP/kubeconfig"
        # The output contains text from the cluster, which must not be read as commands to the runner.
        # Standard error goes the same way, so that none of it arrives outside the two tokens.
        token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
        echo "::stop-commands::$token"
        # Plans that were committed to the branch must not be posted.
        rm -rf plans
        code=0
        etcdctl-stack plan stacks/ --untrusted --out plans/ ${RECURSIVE:+--recursive} ${SINCE:+"--changed-since=$SINCE"} 2>&1 || code=$?
        echo "::$token::"
        echo "code=$code" >> "$GITHUB_OUTPUT"
    # GitHub Enterprise Server, whose API is at /api/v3, only supports v3 of this action. And github.com
    # fails every job that names v3, even in a step that is skipped.
    - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
      if: (!steps.check.outputs.empty) && !endsWith(github.api_url, '/api/v3') && inputs.command == 'plan'
      id: upload
      with:
        name: plans
        path: plans/
        if-no-files-found: ignore
        retention-days: 14
    - name: Comment
      if: (!steps.check.outputs.empty) && inputs.command == 'plan'
      shell: bash
      env:
        GITHUB_TOKEN: ${{ inputs.token }}
        RECURSIVE: ${{ inputs.recursive == 'true' || '' }}
        COMBINE: ${{ inputs.combine == 'true' || '' }}
        HEAD: ${{ github.event.pull_request.head.sha }}
        BASE: ${{ github.event_name == 'pull_request_target' && github.sha || github.event.pull_request.base.sha }}
        RUN_URL: ${{ github.server_url }}/${{ github.repository }}/actions/runs/${{ github.run_id }}
        ARTIFACT_URL: ${{ steps.upload.outputs.artifact-url }}
      run: |
        if [ -z "$(find plans -name '*.json' -print -quit 2> /dev/null)" ]; then
          echo 'no plan was made'
          exit 0
        fi
        token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
        echo "::stop-commands::$token"
        code=0
        etcdctl-stack comment plans/ --head "$HEAD" --base "$BASE" --run-url "$RUN_URL" ${ARTIFACT_URL:+--artifact-url "$ARTIFACT_URL"} \
          ${RECURSIVE:+--recursive} ${COMBINE:+--combine} 2>&1 || code=$?
        echo "::$token::"
        exit "$code"
    # 1: an error. 3: the plan is blocked, or deletes data or causes downtime that nobody allowed yet.
    - name: Exit like the plan
      if: (!steps.check.outputs.empty) && inputs.command == 'plan'
      shell: bash
      env:
        CODE: ${{ steps.plan.outputs.code }}
      run: exit "$CODE"

    # Use the recorded state of the base branch: the fork could have changed its own.
    - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      if: (!steps.check.outputs.empty) && inputs.command == 'plan-offline'
      with:
        ref: ${{ github.event.pull_request.base.sha }}
        path: base
        persist-credentials: false
    - name: Plan against the recordings
      if: (!steps.check.outputs.empty) && inputs.command == 'plan-offline'
      shell: bash
      env:
        RECURSIVE: ${{ inputs.recursive == 'true' || '' }}
      run: |
        # Under their usual name, so that the advice for a missing recording works in the repository.
        rm -rf state
        mkdir -p base/state
        mv base/state state
        code=0
        etcdctl-stack plan stacks/ ${RECURSIVE:+--recursive} --against state/ --format markdown > "$RUNNER_TEMP/plan.md" || code=$?
        # GitHub drops summaries larger than 1 MiB.
        head -c 1000000 "$RUNNER_TEMP/plan.md" >> "$GITHUB_STEP_SUMMARY"
        exit "$code"

    - name: Apply
      if: (!steps.check.outputs.empty) && inputs.command == 'apply'
      shell: bash
      env:
        GITHUB_TOKEN: ${{ inputs.token }}
        CREDENTIALS: ${{ inputs.kubeconfig }}
        RECURSIVE: ${{ inputs.recursive == 'true' || '' }}
        SOAK: ${{ inputs.soak }}
        STRICT: ${{ inputs.strict-snapshot == 'true' || '' }}
      run: |
        umask 077
        trap 'rm -f "$RUNNER_TEMP/kubeconfig"' EXIT
        printf '%s' "$CREDENTIALS" > "$RUNNER_TEMP/kubeconfig"
        export KUBECONFIG="$RUNNER_TEMP/kubeconfig"
        token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
        echo "::stop-commands::$token"
        failed=0
        etcdctl-stack apply stacks/ --approved --lock-timeout 10m --record state/ ${RECURSIVE:+--recursive} ${SOAK:+"--soak=$SOAK"} \
          ${STRICT:+--strict-snapshot} 2>&1 || failed=1
        echo "::$token::"
        exit "$failed"
    # Plans for forks are made from these files: commit them to state/ with your next change.
    - uses: actions/upload-artifact@043fb46d1a93c77aae656e7c1c64a875d1fc6a0a # v7.0.1
      if: always() && !endsWith(github.api_url, '/api/v3') && inputs.command == 'apply'
      with:
        name: state
        path: state/
        if-no-files-found: ignore

    - name: Drift
      if: (!steps.check.outputs.empty) && inputs.command == 'drift'
      shell: bash
      env:
        RECURSIVE: ${{ inputs.recursive == 'true' || '' }}
        CREDENTIALS: ${{ inputs.kubeconfig }}
      run: |
        umask 077
        trap 'rm -f "$RUNNER_TEMP/kubeconfig"' EXIT
        printf '%s' "$CREDENTIALS" > "$RUNNER_TEMP/kubeconfig"
        export KUBECONFIG="$RUNNER_TEMP/kubeconfig"
        token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
        echo "::stop-commands::$token"
        code=0
        report=$(etcdctl-stack plan stacks/ --drift ${RECURSIVE:+--recursive} 2>&1) || code=$?
        printf '%s\n' "$report"
        echo "::$token::"
        # 2: something drifted, or a certificate is due. 1: something could not be read.
        if [ "$code" -eq 2 ] && grep -q '^Renewal due:' <<< "$report" && ! grep -q '^Drift:' <<< "$report"; then
          echo '::error::a certificate is due for renewal: merge any edit of its stack file, even of a comment'
        elif [ "$code" -eq 2 ]; then
          echo '::error::something changed since the last apply: the log above shows what, and who changed it'
        fi
        exit "$code"
