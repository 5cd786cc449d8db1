# Denies every plan that deletes or recreates an object, deletes data, or leaves it to an autoscaler.
#
#   etcdctl-stack plan orders.toml --json > plan.json
#   conftest test --policy deploy/policies plan.json
package main

import rego.v1

deny contains msg if {
	some resource in input.resource_changes
	resource.change.actions == ["delete"]
	msg := sprintf("%s is deleted", [resource.address])
}

deny contains msg if {
	some resource in input.resource_changes
	resource.change.actions == ["delete", "create"]
	msg := sprintf("%s is recreated", [resource.address])
}

deny contains msg if {
	some claim in input.summary.needs.data_loss
	msg := sprintf("the data of PVC %s is deleted", [claim])
}

deny contains msg if {
	some claim in input.summary.needs.at_risk
	msg := sprintf("an autoscaler may delete the data of PVC %s", [claim])
}
