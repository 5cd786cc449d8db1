# Plans merge requests, applies them after the merge, and checks for drift on a schedule. Copy this
# file to .gitlab-ci.yml, or include it. docs/pull-requests.md explains it.
#
# CI/CD variables of the project:
#   PLAN_KUBECONFIG   type file: a kubeconfig for the identity in deploy/plan-only.yaml and
#                     deploy/plan-only-members.yaml. Everyone who can push a branch can read it.
#                     With plan-only.yaml alone, they cannot get into etcd, but plans have no
#                     digest to approve.
#   APPLY_KUBECONFIG  type file, protected, environment scope `etcd`: a kubeconfig for the identity
#                     in deploy/apply.yaml
#   GITLAB_TOKEN      masked: a project access token with the scope `api`, which can comment and
#                     read approvals. A job token cannot.
stages: [plan, apply]

workflow:
  # By default, a new pipeline also cancels an apply that has not started yet, and that merge is never applied.
  auto_cancel:
    on_new_commit: interruptible

variables:
  TOOL_URL: https://github.com/OWNER/etcdctl-stack/releases/download/v0.1.0/etcdctl-stack-x86_64-unknown-linux-musl.tar.gz
  TOOL_SHA256: "SHA256-OF-x86_64-unknown-linux-musl"

.tool:
  image: buildpack-deps:bookworm-curl
  before_script:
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

plan:
  extends: .tool
  stage: plan
  interruptible: true
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event" && $CI_MERGE_REQUEST_SOURCE_PROJECT_PATH == $CI_MERGE_REQUEST_PROJECT_PATH
  script:
    - |
      export KUBECONFIG="$PLAN_KUBECONFIG"
      # With merged results pipelines, the job's commit is a merge commit, which nobody approves.
      head="${CI_MERGE_REQUEST_SOURCE_BRANCH_SHA:-$CI_COMMIT_SHA}"
      # Plans that were committed to the branch must not be posted.
      rm -rf plans
      code=0
      etcdctl-stack plan stacks/ --out plans/ || code=$?
      if [ -d plans ]; then
        etcdctl-stack comment plans/ --head "$head" --base "$CI_MERGE_REQUEST_DIFF_BASE_SHA" --run-url "$CI_JOB_URL" --artifact-url "$CI_JOB_URL/artifacts/browse"
      fi
      # 1: an error. 3: the plan is blocked, or deletes data or causes downtime that nobody allowed yet.
      exit "$code"
  artifacts:
    when: always
    paths: [plans/]
    expire_in: 2 weeks

# Pipelines of forks have none of the variables, so their plans are made from the recorded state.
offline:
  extends: .tool
  stage: plan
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
  stage: apply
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
  stage: plan
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule"
  script:
    - export KUBECONFIG="$PLAN_KUBECONFIG"
    # Exits with 2, and so fails, if someone changed a stack by hand.
    - etcdctl-stack plan stacks/ --drift
