# Plans merge requests, applies them after the merge, and checks for drift on a schedule. Copy this
# file to .gitlab-ci.yml, or include it. docs/pull-requests.md explains it.
#
# CI/CD variables of the project. Protect all three, so that no other branch can read them:
#   PLAN_KUBECONFIG   protected, type file: a kubeconfig for the identity in deploy/plan-only.yaml
#                     and deploy/plan-only-members.yaml
#   APPLY_KUBECONFIG  protected, type file, environment scope `etcd`: a kubeconfig for the identity
#                     in deploy/apply.yaml
#   GITLAB_TOKEN      protected, masked: a project access token with the scope `api`, which can
#                     comment and read approvals. A job token cannot.
#
# The job `plan` also needs a webhook for merge request events, which triggers the default branch.
#
# The jobs use GitLab's default stages, because a list of stages here would replace that of an including pipeline.

workflow:
  # By default, a new pipeline also cancels an apply that has not started yet, and that merge is never applied.
  auto_cancel:
    on_new_commit: interruptible

variables:
  TOOL_URL: https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-x86_64-unknown-linux-musl.tar.gz
  TOOL_SHA256: "SHA256-OF-x86_64-unknown-linux-musl"

.tool:
  image: buildpack-deps:trixie-curl
  before_script: &prepare
    - |
      # A link could lead to the credentials, which would then be printed or uploaded.
      links=$(find stacks state plans -type l -print -delete 2> /dev/null || true)
      [ -z "$links" ] || { echo 'stacks/, state/ and plans/ must not contain symbolic links' && exit 1; }
    - |
      if [ -z "$(find stacks/ -name '*.toml' -print -quit 2> /dev/null)" ]; then
        echo 'stacks/ has no stack file, so there is nothing to do. The cluster of a deleted file keeps running'
        exit 0
      fi
    - tool=$(mktemp -d)
    - curl --fail --silent --show-error --location --retry 3 --output "$tool/archive" "$TOOL_URL"
    - echo "$TOOL_SHA256  $tool/archive" | sha256sum --check --strict
    - tar -xzf "$tool/archive" -C "$tool" etcdctl-stack
    - export PATH="$tool:$PATH"

# Runs on the default branch, and takes nothing but TOML files from the merge request. Never add a line
# that checks out the merge request or runs its code: that code would get root on etcd.
plan:
  extends: .tool
  stage: test
  # Has Git.
  image: buildpack-deps:trixie-scm
  # The plans of all merge requests run on one branch, and must not cancel each other.
  interruptible: false
  variables:
    GIT_DEPTH: "0"
  rules:
    - if: $CI_PIPELINE_SOURCE == "trigger" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  before_script:
    - command -v jq > /dev/null || { apt-get update -qq && apt-get install -y -qq jq > /dev/null; }
    - |
      # Only an update that adds commits has `oldrev`.
      request=$(jq -r '.changes.target_branch as $retargeted | .object_attributes? // {}
        | select(.state == "opened" and .source_project_id == .target_project_id and .target_branch == env.CI_DEFAULT_BRANCH)
        | select(.action == "open" or .action == "reopen" or .oldrev or $retargeted)
        | "\(.iid) \(.last_commit.id)" | select(test("^[0-9]+ [0-9a-f]{40,64}$"))' "${TRIGGER_PAYLOAD:-/dev/null}")
      if [ -z "$request" ]; then
        echo 'this event brings no new commits from a branch of this project, so there is nothing to plan'
        exit 0
      fi
      number=${request% *}
      head=${request#* }
    - |
      git fetch --quiet origin "$head"
      # With conflicts, the output goes on to list them.
      if ! tree=$(git merge-tree --write-tree --name-only HEAD "$head"); then
        printf '%s\n' "$tree" | tail -n +2
        echo "merge request $number cannot be merged into $CI_DEFAULT_BRANCH: resolve the conflicts above, and push again"
        exit 1
      fi
      patch=$(mktemp)
      git diff-tree -r --binary HEAD "$tree" -- ':(glob)stacks/**/*.toml' ':(glob)**/_*.toml' > "$patch"
      git apply --index --allow-empty --whitespace=nowarn "$patch"
    - *prepare
  script:
    - |
      export KUBECONFIG="$PLAN_KUBECONFIG"
      # Plans that were committed to the repository must not be posted.
      rm -rf plans
      code=0
      etcdctl-stack plan stacks/ --untrusted --out plans/ || code=$?
      # The job of a later push may have finished first, and its comment must stay.
      branches=$(git ls-remote --heads origin)
      if ! grep -q "^$head" <<< "$branches"; then
        echo "the branch of merge request $number has changed meanwhile, so this plan is not posted"
      elif [ -d plans ]; then
        etcdctl-stack comment plans/ --number "$number" --head "$head" --base "$CI_COMMIT_SHA" --run-url "$CI_JOB_URL" --artifact-url "$CI_JOB_URL/artifacts/browse"
      fi
      # 1: an error. 3: the plan is blocked, or deletes data or causes downtime that nobody allowed yet.
      exit "$code"
  artifacts:
    when: always
    paths: [plans/]
    expire_in: 2 weeks

# Plans merge requests from forks against the recorded state. A merge request can edit this job, so never
# give it a variable with a secret.
offline:
  extends: .tool
  stage: test
  interruptible: true
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_MERGE_REQUEST_SOURCE_PROJECT_PATH != $CI_MERGE_REQUEST_PROJECT_PATH
  script:
    - etcdctl-stack plan stacks/ --against state/ --format markdown > plan.md
  artifacts:
    when: always
    paths: [plan.md]
    expose_as: plan
    expire_in: 2 weeks

apply:
  extends: .tool
  stage: deploy
  # A run that is killed does not roll back.
  timeout: 2h
  # One job at a time; the others wait.
  resource_group: etcdctl-stack-apply
  interruptible: false
  environment:
    name: etcd
    action: start
  rules:
    - if: $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      changes: ["stacks/**/*"]
  script:
    - export KUBECONFIG="$APPLY_KUBECONFIG"
    # To resume after a failure, run the job again.
    - etcdctl-stack apply stacks/ --approved --strict-snapshot --lock-timeout 10m --record state/
  # Plans for forks are made from these files: commit them to state/ with your next change.
  artifacts:
    when: always
    paths: [state/]

drift:
  extends: .tool
  stage: test
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" && $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  script:
    - export KUBECONFIG="$PLAN_KUBECONFIG"
    # Exits with 2, and so fails, if someone changed a stack by hand, or a certificate is due for renewal.
    - etcdctl-stack plan stacks/ --drift
