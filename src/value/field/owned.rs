//! The `KIND/NAME:FIELD@MANAGER` notation, which plans print and `--take` accepts.

use std::{fmt, str::FromStr};

use serde::{Deserialize, Serialize};

use super::is_in;
use crate::value::{
    object::{Kind, ObjectKey, STACK_LABEL},
    shell::always_quoted,
};

/// A field of an object and a manager that owns it, as users write them:
/// `StatefulSet/orders:spec.replicas@kubectl`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Owned {
    /// The object's kind.
    pub kind: Kind,
    /// The object's name in the stack's namespace.
    pub name: String,
    /// The field, as shown in the plan.
    pub field: String,
    /// The name of the field manager.
    pub manager: String,
}

const IMMUTABLE_STATEFUL_SET_FIELDS: [&str; 3] =
    ["spec.volumeClaimTemplates", "spec.podManagementPolicy", "spec.serviceName"];

impl Owned {
    /// Builds an `Owned` from its parts. `object` is `KIND/NAME` or `KIND/NAMESPACE/NAME`.
    ///
    /// # Errors
    /// Returns a message for the user if `object` is malformed or has an unknown kind.
    pub fn of(object: &str, field: &str, manager: &str) -> Result<Self, String> {
        let (kind, name) =
            object.split_once('/').ok_or("write it as `KIND/NAME`, such as `StatefulSet/orders`")?;
        let kind = kind.parse().map_err(|()| format!("stacks have no objects of kind `{kind}`"))?;
        // The plan shows objects with their namespace.
        let name = name.rsplit_once('/').map_or(name, |(_, name)| name).to_owned();
        let field = field.trim_start_matches('.').to_owned();
        Ok(Owned { kind, name, field, manager: manager.to_owned() })
    }

    /// Returns the reason why the stack must own this field, or `None` if it can be left to another manager.
    pub fn needed(&self) -> Option<&'static str> {
        let within = |whole: &str| is_in(&self.field, whole);
        match self.kind {
            Kind::StatefulSet if within("spec.replicas") => Some("it must match etcd's member list"),
            Kind::StatefulSet if within("spec.updateStrategy") => Some("members must restart one at a time"),
            Kind::StatefulSet if within("spec.persistentVolumeClaimRetentionPolicy") => {
                Some("volumes must be kept when members are removed")
            }
            Kind::StatefulSet if within("spec.selector") => Some("it selects the members' pods"),
            Kind::StatefulSet if IMMUTABLE_STATEFUL_SET_FIELDS.into_iter().any(within) => {
                Some("the field is immutable, so changing it requires recreating the StatefulSet")
            }
            // This only matches the headless Service, because a client Service's name never ends in `-peer`.
            Kind::Service if self.name.ends_with("-peer") && within("spec.clusterIP") => {
                Some("the field is immutable, and members need a headless Service to find each other")
            }
            Kind::Secret if within("type") => Some(
                "the field is immutable, and certificates need the \
                correct Secret type",
            ),
            Kind::ConfigMap if within("data") => Some("it determines which members can start without data"),
            Kind::Secret if within("data") => Some("members and clients authenticate with it"),
            _ if within(&format!("metadata.labels.{STACK_LABEL}")) => {
                Some("it shows which stack the object belongs to")
            }
            _ => None,
        }
    }

    /// Returns the shell-quoted `--take` flag for this field.
    pub(crate) fn to_take_flag(&self) -> String {
        format!("--take {}", always_quoted(&self.to_string()))
    }

    /// Returns true if the field belongs to the object `key`.
    pub fn is_of(&self, key: &ObjectKey) -> bool {
        self.kind == key.kind && self.name == key.name
    }
}

impl FromStr for Owned {
    type Err = String;

    fn from_str(typed: &str) -> Result<Self, String> {
        let parts = typed.split_once(':').and_then(|(object, rest)| {
            // A manager's name can have an `@`, and so can the key of a list item, which is in brackets.
            let is_outside_brackets =
                |at: &usize| rest[..*at].matches('[').count() <= rest[..*at].matches(']').count();
            let at = rest.match_indices('@').map(|(at, _)| at).find(is_outside_brackets)?;
            Some([object, &rest[..at], &rest[at + 1..]])
        });
        match parts {
            Some(parts @ [object, field, manager])
                if parts.iter().all(|part| !part.is_empty()) && object.contains('/') =>
            {
                Owned::of(object, field, manager)
            }
            _ => Err("write it as `KIND/NAME:FIELD@MANAGER`, as shown in the plan".to_owned()),
        }
    }
}

impl fmt::Display for Owned {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Owned { kind, name, field, manager } = self;
        write!(f, "{kind}/{name}:{field}@{manager}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn field_and_manager_are_parsed_from_the_plan_notation() {
        let read = |typed: &str| typed.parse::<Owned>().map(|owned| owned.to_string());
        let shown = "StatefulSet/orders:spec.template.spec.containers[name=\"etcd\"].image@kubectl-edit";
        assert_eq!(read(shown), Ok(shown.to_owned()));
        let replicas = Ok("StatefulSet/orders:spec.replicas@kubectl".to_owned());
        assert_eq!(read("statefulset/etcd-orders/orders:.spec.replicas@kubectl"), replicas);
        let mail = "StatefulSet/orders:spec.template.spec.volumes[name=\"a@b\"].name@ops@example.com";
        assert_eq!(mail.parse::<Owned>().unwrap().manager, "ops@example.com");
        for no_field in ["spec.replicas", "StatefulSet/orders", "StatefulSet/orders:spec.replicas@", ""] {
            let refused = no_field.parse::<Owned>().unwrap_err();
            assert!(refused.contains("KIND/NAME:FIELD@MANAGER"), "{refused}");
        }
        assert!("Ingress/orders:spec@a".parse::<Owned>().unwrap_err().contains("Ingress"));
    }

    #[test]
    fn an_immutable_field_cannot_be_left_to_another_manager() {
        let needed = |text: &str| text.parse::<Owned>().unwrap().needed().is_some();
        for text in [
            "StatefulSet/orders:spec.volumeClaimTemplates@x",
            "StatefulSet/orders:spec.podManagementPolicy@x",
            "StatefulSet/orders:spec.serviceName@x",
            "Service/orders-peer:spec.clusterIP@x",
            "Secret/orders-server:type@x",
        ] {
            assert!(needed(text), "{text}");
        }
        assert!(!needed("Service/orders:spec.clusterIP@x"));
    }
}
