//! Plans changes to the etcd members: joining, leaving, restarting, upgrading and hibernating.

pub mod budget;
pub mod cluster_health;
pub mod evidence;
pub mod healthy;
pub mod hibernate;
pub mod member_state;
pub mod membership;
pub mod old_class;
pub mod peer_urls;
pub mod procedures;
pub mod protect;
pub mod unreachable;
pub mod upgrade;
pub mod volumes;
pub mod wrong_volumes;
