//! The examples that end the `--help` of each command.

pub(super) const PLAN: &str = "\
Examples:
  etcdctl-stack plan orders.toml
  etcdctl-stack plan stacks/
      every stack in a folder
  etcdctl-stack plan stacks/ -R --changed-since main
      only the stacks that this branch changes, including subfolders
  etcdctl-stack plan orders.toml --detailed-exitcode
      exit with 2 if there are changes
  etcdctl-stack plan stacks/ --drift
      what others changed since the last apply
  etcdctl-stack plan orders.toml --out plan.json
      save the plan for `apply plan.json`
  etcdctl-stack plan stacks/ --out plans/
      save one plan per stack
  etcdctl-stack plan orders.toml --json | jq .summary
  etcdctl-stack plan orders.toml --json | jq -r .digest
      the digest for `apply --expect`
  etcdctl-stack plan stacks/ --format markdown >> $GITHUB_STEP_SUMMARY
  etcdctl-stack plan orders.toml --replace orders-1
      what replacing a member would do
  etcdctl-stack plan orders.toml --restart
      what restarting all members would do
  etcdctl-stack plan orders.toml --destroy
      what `destroy` would delete
  etcdctl-stack plan orders.toml --against state/
      without a cluster: see `record --help`

Exits with 0 on success, or with:
  1  if something could not be read
  2  if --detailed-exitcode is set and there are changes or an unfinished apply,
     or if --drift finds that someone else has changed the stack
  3  if the plan is blocked or needs an allowance that was not given
With several files, the most severe code is used: 1, then 3, then 2, then 0.";

pub(super) const APPLY: &str = "\
Examples:
  etcdctl-stack apply orders.toml
  etcdctl-stack apply orders.toml --expect 7f3a91c25d0e48b6a1c47e93f02b6d58
      apply only if the plan still has this digest, from `plan --json`
  etcdctl-stack apply plan.json
      a plan saved with `plan --out`
  etcdctl-stack apply stacks/
      every stack in a folder
  etcdctl-stack apply orders.toml --auto-approve --json
      print progress as JSON events

  replace a member with a broken disk: delete its data, and let it join again
    etcdctl-stack apply orders.toml --replace orders-1
  restart all members, one by one
    etcdctl-stack apply orders.toml --restart
  scale down with on_scale_down = 'delete': lower `members`, and name the PVCs
    etcdctl-stack apply orders.toml --allow-data-loss data-orders-4,data-orders-3

Before apply deletes data, you have to type the stack's name. Without a
terminal, name the PVCs with --allow-data-loss instead. If the cluster becomes
unavailable, apply also needs --allow-downtime. A restore asks for the stack's
name too, or needs --allow-rollback.

The first Ctrl-C stops after the current step, the second stops waiting for that
step, and the third aborts immediately.

Exits with 0 if everything was applied, or with:
  1  after an error, such as an invalid stack file, or if you answered no
  3  if the plan is blocked or needs an allowance or an approval, or if an
     unhealthy stack has stopped a rollout to several stacks
  4  if the plan has changed since it was approved
  5  if apply stopped part way
  6  if another run holds the lock
After Ctrl-C it exits with 130, and after SIGTERM with 143.";

pub(super) const SHOW: &str = "\
Examples:
  etcdctl-stack show plan.json
  etcdctl-stack show plan.json --json | jq .summary";

pub(super) const DESTROY: &str = "\
Examples:
  etcdctl-stack destroy orders.toml
  etcdctl-stack plan orders.toml --destroy
      what would be deleted, and what is kept
  etcdctl-stack destroy orders.toml --auto-approve --json

  also delete a one-member stack's data and client CA, allowing each by name
    etcdctl-stack destroy orders.toml \\
        --delete PersistentVolumeClaim/data-orders-0,Secret/orders-client-ca \\
        --allow-data-loss data-orders-0 --allow-delete Secret/orders-client-ca
  also delete the namespace, if this tool created it and nothing else is in it
    etcdctl-stack destroy orders.toml --delete Namespace/etcd-orders,...

Exit codes are the same as for apply.";

pub(super) const RELEASE: &str = "\
Examples:
  etcdctl-stack release orders.toml
  etcdctl-stack plan orders.toml --release         what would be released
  etcdctl-stack release orders.toml --expect 7f3a91c25d0e48b6a1c47e93f02b6d58

Exit codes are the same as for apply.";

pub(super) const COMMENT: &str = "\
Examples:
  etcdctl-stack comment plan.json
  etcdctl-stack comment plans/
      one comment per stack
  etcdctl-stack comment plans/ --combine
      one comment for all, with a table
  etcdctl-stack comment plan.json --dry-run --number 7 --repository acme/etcd
  etcdctl-stack apply plan.json --json | etcdctl-stack comment plan.json --events -

Exits with 0 if the comments are up to date, even if a newer run wrote them.";

pub(super) const APPROVED: &str = "\
Examples:
  etcdctl-stack approved stacks/orders.toml
  etcdctl-stack apply stacks/orders.toml --expect \"$(etcdctl-stack approved stacks/orders.toml)\"

Prints one digest per line, one for each file, and exits with 0. If a plan is
not approved, it says why, prints no digest and exits with 3.";

pub(super) const STATUS: &str = "\
Examples:
  etcdctl-stack status orders.toml
  etcdctl-stack status -n etcd-orders orders
      without the file
  etcdctl-stack status -A
      every stack, in all namespaces
  etcdctl-stack status orders.toml --watch
  etcdctl-stack status stacks/ --detailed-exitcode
      every cluster, for a cron job
  etcdctl-stack status orders.toml --against state/orders.json
      as it was recorded
  etcdctl-stack status orders.toml --json | jq -e .healthy
      exit with 1 unless it is healthy
  etcdctl-stack status stacks/ --format html > etcd.html
      a page for a browser
  etcdctl-stack status stacks/ --format prometheus
      metrics, for a textfile collector

Exits with 0 if the members could be checked, healthy or not, and with 1 if they
could not. With --detailed-exitcode, it exits with 2 if a cluster is unhealthy
or needs attention.";

pub(super) const PROBE: &str = "\
Examples:
  etcdctl-stack probe orders.toml
  etcdctl-stack probe -n etcd-orders orders
  etcdctl-stack probe orders.toml --from shop

Exits with 0 on success, and with 1 on failure. With --from, it exits with 2
if a stage fails, and with 1 if not every stage could be checked.";

pub(super) const BACKUP: &str = "\
Examples:
  etcdctl-stack backup orders.toml
  etcdctl-stack backup orders.toml --snapshot-dir /backups
  etcdctl-stack apply orders.toml --restore /backups/monday.db

Prints the snapshot's path or bucket URL, and exits with 0 if the snapshot was
saved and passed its trial restore.";

pub(super) const DRILL: &str = "\
Examples:
  etcdctl-stack drill orders.toml
      the newest snapshot of the stack
  etcdctl-stack drill orders.toml /backups/monday.db
  etcdctl-stack drill orders.toml @end
      the latest restore point of the continuous backup

Exits with 0 if all the restored data could be read, and with 1 if not.";

pub(super) const BACKUPS: &str = "\
Examples:
  etcdctl-stack backups orders.toml
  etcdctl-stack backups orders.toml --max-age 26h
      for a cron job: exit with 2 if backups stopped
  etcdctl-stack backups orders.toml --json | jq -r '.[0].path'
  etcdctl-stack backups orders.toml --delete NAME
      make room on a full PVC";

pub(super) const USAGE: &str = "\
Examples:
  etcdctl-stack usage orders.toml
  etcdctl-stack usage orders.toml --prefix /registry/
      one level deeper
  etcdctl-stack usage -n etcd-orders orders --json";

pub(super) const CHANGES: &str = "\
Examples:
  etcdctl-stack changes orders.toml --deleted
  etcdctl-stack changes orders.toml --prefix /app/ --since 2026-12-29T14:00:00Z
  etcdctl-stack plan orders.toml --restore @48113 --prefix /app/
      what restoring those keys would do";

pub(super) const IMAGE: &str = "\
Examples:
  etcdctl-stack image etcdctl-stack.tar
  skopeo copy docker-archive:etcdctl-stack.tar docker://registry.example.com/etcdctl-stack:TAG
  kind load image-archive etcdctl-stack.tar
  etcdctl-stack image - | docker load";

pub(super) const RECORD: &str = "\
Examples:
  etcdctl-stack record orders.toml
      writes state/orders.json
  etcdctl-stack record orders.toml --out - | less
  etcdctl-stack plan orders.toml --against state/orders.json
  etcdctl-stack plan stacks/ --against state/
      plan each stack against its own state/NAME.json
  etcdctl-stack status orders.toml --against state/orders.json

A plan against a recording has the same changes, steps and reasons that the
cluster would have given at the time. No API server checks it, so every change
is marked `predicted`, and there is no digest for `apply --expect`.

Exits with 0 if the recording was written, and with 1 if something could not be
read.";

pub(super) const HISTORY: &str = "\
Examples:
  etcdctl-stack history orders.toml
  etcdctl-stack history -n etcd-orders orders --print-file > orders.toml
  etcdctl-stack history orders.toml --json | jq '.runs[0].ended'";

pub(super) const UNLOCK: &str = "\
Examples:
  etcdctl-stack unlock orders.toml
  etcdctl-stack unlock orders.toml --force-unlock-of 'ci@runner/4711.81523.3f2a-pid40265'

Exits with 0 if the lock is free, 1 if it was not freed, and 6 if it is held by
a different run from the one you named.";

pub(super) const GUARD: &str = "\
Examples:
  etcdctl-stack guard pause orders.toml --for 2h
  etcdctl-stack guard resume orders.toml";

pub(super) const CONNECT: &str = "\
Examples:
  etcdctl-stack connect orders.toml -- etcdctl member list -w table
  etcdctl-stack connect orders.toml --user app -- etcdctl get --prefix /
  etcdctl-stack connect orders.toml --member orders-0 -- etcdctl snapshot save orders.db
  etcdctl-stack connect orders.toml -- bash
      open a shell that is configured for etcdctl";

pub(super) const CHECK: &str = "\
Examples:
  etcdctl-stack check orders.toml
  etcdctl-stack check stacks/
  etcdctl-stack check stacks/ --json | jq '.[] | select(.severity == \"error\")'";

pub(super) const INIT: &str = "\
Examples:
  etcdctl-stack init orders.toml
      stack `orders` in namespace `etcd-orders`
  etcdctl-stack init orders.toml --namespace data
      in namespace `data`
  etcdctl-stack init --name orders -
      print to standard output

  describe a running cluster, to adopt it
    etcdctl-stack init orders.toml --from shop/orders-etcd
  create a new cluster from the values of a Helm chart
    etcdctl-stack init orders.toml --from values.yaml --chart incubator/etcd
    helm get values orders | etcdctl-stack init orders.toml --from - --chart bitnami/etcd
    etcdctl-stack init orders.toml --from base.yaml --from prod.yaml --chart bitnami/etcd";

pub(super) const SCHEMA: &str = "\
Examples:
  etcdctl-stack schema > stack.schema.json
  etcdctl-stack schema --of plan > plan.schema.json
  etcdctl-stack schema --of events > events.schema.json";

pub(super) const MAN: &str = "\
Example:
  etcdctl-stack man ~/.local/share/man/man1 && man etcdctl-stack-plan";

pub(super) const COMPLETIONS: &str = "\
Examples:
  etcdctl-stack completions bash > /etc/bash_completion.d/etcdctl-stack
  etcdctl-stack completions zsh > ~/.zfunc/_etcdctl-stack
  etcdctl-stack completions fish > ~/.config/fish/completions/etcdctl-stack.fish";
