# Denies plans with a step after which a running cluster can no longer lose a
# member, and images from registries that are not listed below.
#
#   etcdctl-stack plan orders.toml --json > plan.json
#   conftest test --policy deploy/policies plan.json
package main

import rego.v1

allowed_registries := {"registry.k8s.io/", "quay.io/coreos/"}

# Clusters with fewer than three members are left out: they can never lose one.
# So are restarts: while one of three members restarts, no other may fail, and no
# plan can avoid that. Steps that do not change the membership have null in
# `can_lose`, which Rego considers less than any number.
deny contains msg if {
	input.summary.members.before >= 3
	some step in input.steps
	is_number(step.can_lose)
	step.can_lose < 1
	not restarts(step)
	msg := sprintf("after step %s no member may fail: %s", [step.id, step.title])
}

restarts(step) if {
	some cost in step.costs
	cost.cost in {"restart", "downtime"}
}

# Unchanged objects have no `after`.
deny contains msg if {
	some resource in input.resource_changes
	some container in resource.change.after.spec.template.spec.containers
	not from_allowed_registry(container.image)
	msg := sprintf("%s would run %s", [resource.address, container.image])
}

from_allowed_registry(image) if {
	some registry in allowed_registries
	startswith(image, registry)
}
